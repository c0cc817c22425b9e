package dev.logkv.cli.migrate.copy;

import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.InputFile;
import dev.logkv.cli.migrate.connect.Inventory;
import dev.logkv.cli.migrate.report.Report;
import dev.logkv.cli.migrate.report.Report.Kind;
import dev.logkv.cli.migrate.report.Subject;
import dev.logkv.cli.migrate.write.Destination;
import dev.logkv.cli.migrate.write.Libraries;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/** A migration from an RDB file. */
public final class FileCopy {
    private FileCopy() {}

    public static void run(Migration migration, Path path) throws IOException {
        var file = new InputFile(path);
        file.bytes();
        if (!file.isReadableAgain()) {
            throw CommandFailure.usage(
                    "the source is read three times, so it must be a regular file");
        }
        try (FileChannel channel = FileChannel.open(path);
                Arena arena = Arena.ofConfined()) {
            MemorySegment content =
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            migration.checkTarget();
            copy(
                    migration,
                    new Snapshot(
                            content, path.toString(), migration.databases, migration.progress));
        }
    }

    private static void copy(Migration migration, Snapshot snapshot) {
        migration.databases.checkOmitted(snapshot.filledDatabases(), migration.progress);
        boolean isOccupied = migration.checkContent(() -> snapshot.keyCount() == 0, List.of());
        Destination target = migration.destination(null);
        target.checkJson(snapshot::hasDocuments);
        migration.progress.say("copying " + Report.count(snapshot.keyCount(), "key", "keys"));
        migration.progress.say(
                "a file does not show the application's commands, so any that the target lacks are not named");
        migration.beginWriting(isOccupied, List.of());
        snapshot.copyIndexesTo(target, migration.replaces);
        snapshot.copyTo(target, new Libraries(target, migration.replaces));
        var to = new Inventory(target.deployment);
        long extra =
                migration.progress.retry(() -> migration.databases.targetKeyCount(to))
                        - migration.report.copiedKeys;
        if (extra > 0) {
            migration.report.add(
                    Kind.DIFFERS,
                    Subject.SOURCE,
                    "the target has " + Report.count(extra, "key", "keys") + " more");
        }
    }
}
