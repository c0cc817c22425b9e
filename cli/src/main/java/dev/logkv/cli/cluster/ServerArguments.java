package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.console.Streams;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command-line options for connecting to a node: its address, credentials and TLS. */
final class ServerArguments {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            description = "Client port of any node. Default: 127.0.0.1:6379.")
    String address = "127.0.0.1:6379";

    @Mixin LoginArguments login = new LoginArguments();

    Streams streams() {
        return ((CommandContext) command.root().userObject()).streams();
    }
}
