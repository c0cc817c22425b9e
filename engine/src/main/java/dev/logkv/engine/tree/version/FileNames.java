package dev.logkv.engine.tree.version;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.SegmentId;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.table.format.TableFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Renames store files whose names contain non-ASCII digits. An early build formatted file numbers
 * in the default locale ({@code ٠٠٠٠٠٠٠٠٠٠٠١.log} in ar-EG), failed to find those files on the next
 * open, and created a second store in the same directory.
 *
 * <p>The store ids in the file headers determine which files belong together. The store to keep is
 * the only one with a manifest, or, if several have a manifest, the only one that contains data. If
 * several contain data, only the user can decide, and nothing is changed. Files of other stores and
 * unneeded duplicates get a suffix that no store looks for. No file that could contain data is
 * deleted.
 *
 * <p>The procedure can be interrupted at any point and run again: manifests are renamed last, so
 * until the end a non-ASCII name shows that work remains. Requires the directory lock; engine
 * threads only.
 */
public final class FileNames {

    /** The suffix appended to a file's name so that stores ignore the file. */
    private static final String ASIDE = ".aside";

    private static final String TWO_STORES =
            "belong to two different stores. Their names use different kinds of digits: move the"
                    + " files with one kind into another directory, and open the two stores"
                    + " separately";

    private static final String SAME_FILE =
            "have the same number, but a store can have only one of them. Copy the directory,"
                    + " remove one of them from the copy, and see whether the store opens";

    private final Directory directory;

    /** The files, sorted: intact headers first, then ASCII names first, then by number. */
    private final List<NumberedFile> files;

    private FileNames(Directory directory, List<NumberedFile> files) {
        this.directory = directory;
        this.files = files;
    }

    /** Returns whether a directory has files that {@link #settle} renames. */
    public static boolean areForeign(Directory directory) throws IOException {
        return directory.list().stream().anyMatch(NumberedFile::isForeign);
    }

    /**
     * Gives all files of a store their ASCII names. Usually there is nothing to do.
     *
     * @throws LogKVException.Io if the choice between files is ambiguous, or names cannot be
     *     decoded; nothing was changed
     */
    public static void settle(Directory directory) throws IOException {
        checkReadable(directory);
        if (!areForeign(directory)) {
            return;
        }
        List<NumberedFile> files = new ArrayList<>();
        for (String name : directory.list()) {
            NumberedFile file = NumberedFile.read(directory, name);
            if (file != null) {
                files.add(file);
            }
        }
        files.sort(
                Comparator.comparing((NumberedFile file) -> file.store() == null)
                        .thenComparing(NumberedFile::isForeign)
                        .thenComparingLong(NumberedFile::number)
                        .thenComparing(NumberedFile::name));
        files.replaceAll(file -> file.store() == null ? withLikelyStore(file, files) : file);
        new FileNames(directory, files).settle();
    }

    /**
     * Refuses undecodable file names, so that no empty store is created next to an existing one.
     */
    private static void checkReadable(Directory directory) throws IOException {
        for (String name : directory.list()) {
            if (NumberedFile.isUnreadable(name)) {
                throw new LogKVException.Io(
                        directory.path()
                                + " has files of a store whose names this process cannot decode:"
                                + " run it once in a UTF-8 locale (LC_ALL=C.UTF-8)",
                        null);
            }
        }
    }

    /**
     * Guesses the store of a file that has no header. If exactly one store has file names with
     * digits of the same script, such as Arabic, returns the file with that store's id. Otherwise
     * returns the file unchanged.
     */
    private static NumberedFile withLikelyStore(NumberedFile file, List<NumberedFile> files) {
        List<@Nullable UUID> stores =
                files.stream()
                        .filter(other -> other.zero() == file.zero() && other.store() != null)
                        .<@Nullable UUID>map(NumberedFile::store)
                        .distinct()
                        .toList();
        return stores.size() == 1 ? file.withStore(stores.getFirst()) : file;
    }

    private void settle() throws IOException {
        UUID store = theStore();
        NumberedFile manifest = newestManifest(store);
        Version version = manifest == null ? null : versionOf(manifest);
        Map<String, NumberedFile> kept = new HashMap<>();
        List<NumberedFile> aside = new ArrayList<>();
        List<NumberedFile> renamed = new ArrayList<>();
        List<NumberedFile> unfinished = new ArrayList<>();
        for (NumberedFile file : files) {
            if (file.isUnfinished()) {
                if (file.isForeign()) {
                    unfinished.add(file);
                }
            } else if (!Objects.equals(file.store(), store)) {
                aside.add(file);
            } else {
                NumberedFile other = kept.putIfAbsent(file.storeName(), file);
                if (other != null && isNeeded(file, version)) {
                    throw undecided(other, file, SAME_FILE);
                }
                if (other != null) {
                    aside.add(file);
                } else if (file.isForeign()) {
                    renamed.add(file);
                }
            }
        }
        for (NumberedFile file : unfinished) {
            directory.delete(file.name());
        }
        for (NumberedFile file : aside) {
            directory.rename(file.name(), asideName(file));
        }
        directory.sync(); // a name must be durably vacated before another file takes it
        rename(renamed.stream().filter(file -> !file.isManifest()).toList());
        rename(renamed.stream().filter(NumberedFile::isManifest).toList());
    }

    private void rename(List<NumberedFile> renamed) throws IOException {
        for (NumberedFile file : renamed) {
            directory.rename(file.name(), file.storeName());
        }
        directory.sync();
    }

    private String asideName(NumberedFile file) throws IOException {
        List<String> names = directory.list();
        String name = file.storeName() + ASIDE;
        for (int i = 2; names.contains(name); i++) {
            name = file.storeName() + ASIDE + i;
        }
        return name;
    }

    /** Returns the id of the store to keep, or null if no file has a store id. */
    private @Nullable UUID theStore() throws IOException {
        Set<@Nullable UUID> stores =
                stores(files.stream().filter(NumberedFile::isManifest).toList());
        if (stores.isEmpty()) {
            // Without a manifest, choose among all files, so that the store can be repaired.
            stores = stores(files);
        }
        if (stores.size() > 1) {
            Set<@Nullable UUID> withContent = new LinkedHashSet<>();
            for (UUID store : stores) {
                if (holdsSomething(store)) {
                    withContent.add(store);
                }
            }
            if (withContent.size() > 1) {
                List<NumberedFile> two =
                        withContent.stream().limit(2).map(this::representative).toList();
                throw undecided(two.getFirst(), two.getLast(), TWO_STORES);
            }
            stores = withContent.isEmpty() ? stores : withContent;
        }
        return stores.isEmpty() ? null : stores.iterator().next();
    }

    private static Set<@Nullable UUID> stores(List<NumberedFile> files) {
        Set<@Nullable UUID> stores = new LinkedHashSet<>();
        files.stream().filter(file -> !file.isUnfinished()).forEach(f -> stores.add(f.store()));
        if (stores.size() > 1) {
            stores.remove(null);
        }
        return stores;
    }

    private NumberedFile representative(@Nullable UUID store) {
        NumberedFile manifest = newestManifest(store);
        return manifest != null
                ? manifest
                : files.stream()
                        .filter(file -> Objects.equals(file.store(), store))
                        .findFirst()
                        .orElseThrow();
    }

    private @Nullable NumberedFile newestManifest(@Nullable UUID store) {
        return files.stream()
                .filter(file -> file.isManifest() && Objects.equals(file.store(), store))
                .max(Comparator.comparingLong(NumberedFile::number))
                .orElse(null);
    }

    /** Returns the version that a manifest records, or null if it is corrupt. */
    private @Nullable Version versionOf(NumberedFile manifest) throws IOException {
        try {
            return StoredManifest.read(directory, manifest.name(), manifest.number()).version();
        } catch (LogKVException.Corruption e) {
            return null; // opening the store reports the corruption
        }
    }

    /**
     * Returns whether a store has a table or a logged operation; true if that cannot be determined.
     */
    private boolean holdsSomething(@Nullable UUID store) throws IOException {
        NumberedFile manifest = newestManifest(store);
        Version version = manifest == null ? null : versionOf(manifest);
        if (version == null
                || !version.log().equals(LogAnchor.FIRST)
                || !version.runs().isEmpty()) {
            return true;
        }
        for (NumberedFile file : files) {
            if (file.isOfLog()
                    && Objects.equals(file.store(), store)
                    && SegmentFiles.holdsOperations(directory, file.name())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a store at the given version reads a file; true if the version is unknown
     * (null).
     */
    private static boolean isNeeded(NumberedFile file, @Nullable Version version) {
        long number = file.number();
        if (version == null || file.isManifest()) {
            return true;
        }
        if (file.isOfLog()) {
            return file.isWhole()
                    && (number >= version.log().number() || version.segment(number) != null);
        }
        return TableFiles.number(file.storeName()).isPresent()
                ? version.runs().stream()
                        .flatMap(run -> run.tables().stream())
                        .anyMatch(table -> table.number() == number)
                : version.segment(SegmentId.ofValues(number)) != null;
    }

    private LogKVException.Io undecided(NumberedFile one, NumberedFile other, String what) {
        return new LogKVException.Io(
                "%s and %s in %s %s. Nothing was changed"
                        .formatted(one.name(), other.name(), directory.path(), what),
                null);
    }
}
