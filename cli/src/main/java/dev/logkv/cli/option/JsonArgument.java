package dev.logkv.cli.option;

import dev.logkv.LogKV;
import dev.logkv.cli.command.CommandFailure;
import dev.logkv.cli.record.BucketText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import dev.logkv.engine.tool.StoredCodecs;
import picocli.CommandLine.Option;

/** The option {@code --json}, which applies a typed bucket's codecs to arguments and output. */
public final class JsonArgument {

    @Option(
            names = "--json",
            description =
                    "Use the JSON form of a typed bucket's records, in which bytes are hexadecimal."
                            + " A key is plain text, or a JSON array of its components.")
    private boolean json;

    public boolean isSet() {
        return json;
    }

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

    /** Returns a key or a bound of the command line. */
    public Field key(String argument, HexArgument hex) {
        return isSet(hex) ? Field.of(Source.TYPED, argument) : hex.parse(argument);
    }

    /** Returns a value of the command line. */
    public Field value(String argument, HexArgument hex) {
        return isSet(hex) ? Field.of(Source.JSON, argument) : hex.parse(argument);
    }

    /** Returns the conversion of arguments; if the option is set, fails like {@link #of}. */
    public BucketText text(LogKV db, BucketArguments bucket) {
        if (json) {
            of(db, bucket);
        }
        return bucket.text(db);
    }

    /**
     * Returns the JSON form of a bucket's records.
     *
     * @throws CommandFailure if the bucket does not exist, or is not a typed one
     */
    public TypedJson of(LogKV db, BucketArguments bucket) {
        bucket.existing(db);
        StoredCodecs codecs = bucket.text(db).codecs();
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
