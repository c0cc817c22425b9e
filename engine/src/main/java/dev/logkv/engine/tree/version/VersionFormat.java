package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes a complete version: the next unused table or run number, followed by the
 * changes that build the version from the empty one. Used in the first record of a manifest and in
 * backups. Format: docs/format/manifest.md.
 */
public final class VersionFormat {

    private VersionFormat() {}

    /** Returns the encoded version. */
    public static byte[] toBytes(Version version) {
        EditOutput out = new EditOutput();
        write(version, out);
        return out.toBytes();
    }

    static void write(Version version, EditOutput out) {
        out.number(version.nextNumber());
        EditFormat.write(new Edit(changesTo(version)), out);
    }

    /**
     * Returns the changes from the empty version to the given version. They add the oldest run
     * first.
     */
    private static List<VersionChange> changesTo(Version version) {
        List<VersionChange> changes = new ArrayList<>();
        changes.add(new VersionChange.MoveLog(version.log()));
        if (!version.branch().equals(Version.TRUNK)) {
            changes.add(new VersionChange.Branch(version.branch()));
        }
        version.segments()
                .forEach(segment ->
                        changes.add(
                                new VersionChange.AddSegment(segment.id(), segment.fileBytes())));
        for (Run run : version.runs().reversed()) {
            changes.add(new VersionChange.AddRun(run.id(), run.level()));
            if (run.into() != 0) {
                changes.add(new VersionChange.MergeInto(run.id(), run.into()));
            }
            run.tables().forEach(table -> changes.add(new VersionChange.AddTable(run.id(), table)));
        }
        return changes;
    }

    /**
     * Decodes a version from untrusted bytes.
     *
     * @param file the file that the bytes are from, for error messages
     * @param offset the offset of the bytes in that file
     * @throws LogKVException.Corruption if they are not a valid version
     */
    public static Version read(byte[] bytes, String file, long offset) {
        try {
            return read(new EditInput(bytes, 0, bytes.length));
        } catch (EditInput.Malformed | IllegalStateException e) {
            throw new LogKVException.Corruption(file, offset, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Decodes a version that extends to the end of the input.
     *
     * @throws IllegalStateException if its changes are inconsistent
     */
    static Version read(EditInput in) throws EditInput.Malformed {
        long nextNumber = in.number();
        Version version = Version.EMPTY.apply(EditFormat.read(in));
        if (nextNumber < version.nextNumber()) {
            throw new EditInput.Malformed(
                    "the next number is %s, but %s is already in use"
                            .formatted(nextNumber, version.nextNumber() - 1));
        }
        return new Version(
                version.log(), nextNumber, version.runs(), version.segments(), version.branch());
    }
}
