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
     * @throws CommandFailure if {@code --hex} is also set
     */
    public boolean isSet(HexArgument hex) {
        if (json && hex.isSet()) {
            throw CommandFailure.usage("--json cannot be used with --hex");
        }
        return json;
    }

    /** Parses a key or bound argument according to {@code --json} and {@code --hex}. */
    public Field key(String argument, HexArgument hex) {
        return isSet(hex) ? Field.of(Source.TYPED, argument) : hex.parse(argument);
    }

    /** Parses a value argument according to {@code --json} and {@code --hex}. */
    public Field value(String argument, HexArgument hex) {
        return isSet(hex) ? Field.of(Source.JSON, argument) : hex.parse(argument);
    }

    /**
     * Returns the converter from command-line text to the bucket's stored bytes. With {@code
     * --json}, fails unless the bucket exists and is typed.
     */
    public BucketText text(LogKV db, BucketArguments bucket) {
        if (json) {
            of(db, bucket);
        }
        return bucket.text(db);
    }

    /**
     * Returns a formatter that writes the bucket's records as JSON.
     *
     * @throws CommandFailure if the bucket does not exist, or is not a typed one
     */
    public TypedJson of(LogKV db, BucketArguments bucket) {
        bucket.existing(db);
        StoredCodecs codecs = bucket.text(db).codecs();
        if (codecs == null) {
            String option = json ? "--json" : "--table";
            throw CommandFailure.unusable(
                    bucket.isGiven()
                            ? "no program has opened bucket '%s' with codecs; omit %s"
                                    .formatted(bucket.name(), option)
                            : option + " needs a typed bucket; select one with --bucket");
        }
        return new TypedJson(codecs);
    }
}
