package dev.logkv.cli.option;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import java.util.List;
import picocli.CommandLine.Option;

/** Which bucket a command works on. */
public final class BucketArguments {

    /** Label of a parameter that is the name of a bucket; the shell knows it by this. */
    public static final String BUCKET = "BUCKET";

    @Option(
            names = {"-b", "--bucket"},
            paramLabel = "NAME",
            defaultValue = "",
            description = "Bucket (column family) to use. Default: the unnamed default bucket.")
    private String name;

    /** Returns the bucket, and creates it when it does not exist. */
    public Bucket create(LogKV db) {
        return db.bucket(name);
    }

    /** Whether a bucket other than the default one was asked for. */
    public boolean isGiven() {
        return !name.isEmpty();
    }

    /** Whether the bucket exists. */
    public boolean exists(LogKV db) {
        return name.isEmpty() || db.bucketNames().contains(name);
    }

    /**
     * Returns the bucket.
     *
     * @throws CommandFailure if it does not exist
     */
    public Bucket existing(LogKV db) {
        if (!exists(db)) {
            throw CommandFailure.unusable(absence(db));
        }
        return create(db);
    }

    /** Says that the bucket does not exist, and which ones do. */
    public String absence(LogKV db) {
        return absence(name, db);
    }

    public static String absence(String name, LogKV db) {
        List<String> names = db.bucketNames();
        return "there is no bucket '%s'; %s"
                .formatted(
                        name,
                        names.isEmpty()
                                ? "there is only the default one"
                                : "the buckets are: " + String.join(", ", names));
    }
}
