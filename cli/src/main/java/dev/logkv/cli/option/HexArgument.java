package dev.logkv.cli.option;

import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.record.BucketText.Field;
import dev.logkv.cli.record.BucketText.Source;
import picocli.CommandLine.Option;

/** The option {@code --hex}, which applies to keys and values in both arguments and output. */
public final class HexArgument {

    @Option(
            names = "--hex",
            description =
                    "Keys and values are hexadecimal digits, on the command line and in the output."
                            + " Default: UTF-8 text, or the types of a typed bucket.")
    private boolean hex;

    public boolean isSet() {
        return hex;
    }

    /** Parses a key, bound or value argument, as hexadecimal if the option is set. */
    public Field parse(String argument) {
        return new Field(hex ? Source.BYTES : Source.TEXT, KeyText.parse(argument, hex));
    }

    public String show(byte[] bytes) {
        return KeyText.show(bytes, hex);
    }
}
