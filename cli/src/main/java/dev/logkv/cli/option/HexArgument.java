package dev.logkv.cli.option;

import dev.logkv.cli.console.KeyText;
import picocli.CommandLine.Option;

/** The option {@code --hex}, which applies to keys and values in both arguments and output. */
public final class HexArgument {

    @Option(
            names = "--hex",
            description =
                    "Keys and values are hexadecimal digits, on the command line and in the output."
                            + " Default: UTF-8 text.")
    private boolean hex;

    public boolean isSet() {
        return hex;
    }

    public byte[] parse(String argument) {
        return KeyText.parse(argument, hex);
    }

    public String show(byte[] bytes) {
        return KeyText.show(bytes, hex);
    }
}
