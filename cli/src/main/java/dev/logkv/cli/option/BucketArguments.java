package dev.logkv.cli.option;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.record.BucketText;
import java.util.List;
import picocli.CommandLine.Option;

/** The {@code --bucket} option, with which a command selects the bucket to use. */
public final class BucketArguments {

    /** The label of a parameter that names a bucket. The shell uses it for completion. */
    public static final String BUCKET = "BUCKET";

    @Option(
            names = {"-b", "--bucket"},
            paramLabel = "NAME",
            defaultValue = "",
            description = "Bucket (column family) to use. Default: the unnamed default bucket.")
    private String name;

    /** Returns the bucket for writing, creating it if necessary. */
    public Bucket create(LogKV db) {
        checkWritable(db);
        return db.bucket(name);
    }

    /** Returns the converter from command-line text to the bucket's stored keys and values. */
    public BucketText text(LogKV db) {
        return new BucketText(db, name, "--hex");
    }

    /** Fails if the bucket holds a server's Redis keys. */
    public void checkWritable(LogKV db) {
        ReservedBuckets.checkWritable(db, name);
    }

    /** Returns the name, which is empty for the default bucket. */
    public String name() {
        return name;
    }

    /** Returns whether a named bucket was selected. */
    public boolean isGiven() {
        return !name.isEmpty();
    }

    /** Returns whether the bucket exists. */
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
        return db.bucket(name);
    }

    /** Returns the error message for a missing bucket, which lists the existing ones. */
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
