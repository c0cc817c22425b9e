package dev.logkv.cli.cluster;

import dev.logkv.cli.command.CommandContext;
import dev.logkv.cli.console.Streams;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say how to connect to a node, as given. */
final class ServerArguments {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            description = "Client port of any node. Default: 127.0.0.1:6379.")
    String address = "127.0.0.1:6379";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "User in the nodes' ACL files. Default: default.")
    @Nullable String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "File with the user's password. Default: the environment variable"
                            + " LOGKV_PASSWORD, or no password.")
    @Nullable Path passwordFile;

    @Option(names = "--tls", description = "Connect with TLS. The other TLS options imply it.")
    boolean tls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description =
                    "PEM file with the issuer of the certificates on the nodes' client ports."
                            + " Default: the authorities that Java trusts.")
    @Nullable Path authorities;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "PEM file with a client certificate, if the nodes require one.")
    @Nullable Path certificates;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "PEM file with that certificate's private key, unencrypted.")
    @Nullable Path key;

    Streams streams() {
        return ((CommandContext) command.root().userObject()).streams();
    }
}
