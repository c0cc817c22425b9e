package dev.logkv.cli.option;

import picocli.CommandLine.Option;

/**
 * The option {@code --keep-ttl} of the commands that write the entries of an input file to a store.
 */
public final class KeepTtlArgument {

    @Option(
            names = "--keep-ttl",
            description =
                    "Keep the expiry of an overwritten entry, unless the input gives one. Default: only a record that omits components keeps it.")
    private boolean keeps;

    public boolean isSet() {
        return keeps;
    }
}
