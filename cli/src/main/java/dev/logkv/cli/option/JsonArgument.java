package dev.logkv.cli.option;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.engine.tool.StoredCodecs;
import picocli.CommandLine.Option;

/** The option {@code --json}, which applies a typed bucket's codecs to arguments and output. */
public final class JsonArgument {

    @Option(
            names = "--json",
            description =
                    "Show the records of a typed bucket as JSON. A key on the command line is plain"
                            + " text, or a JSON array of its components.")
    private boolean json;

    /**
     * Returns whether the option is set.
     *
     * @throws CommandFailure if {@code --hex} is too
     */
    public boolean isSet(HexArgument hex) {
        if (json && hex.isSet()) {
            throw CommandFailure.usage("--json cannot be used with --hex");
        }
        return json;
    }

    /**
     * Returns the JSON form of a bucket's records.
     *
     * @throws CommandFailure if the bucket does not exist, or is not a typed one
     */
    public TypedJson of(LogKV db, BucketArguments bucket) {
        StoredCodecs codecs = StoredCodecs.of(db, bucket.existing(db).name());
        if (codecs == null) {
            throw CommandFailure.unusable(
                    bucket.isGiven()
                            ? "no program has opened bucket '%s' with codecs; omit --json"
                                    .formatted(bucket.name())
                            : "--json needs a typed bucket; select one with --bucket");
        }
        return new TypedJson(codecs);
    }
}
