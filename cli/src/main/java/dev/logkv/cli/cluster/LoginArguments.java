package dev.logkv.cli.cluster;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options for authentication and TLS when connecting to a server. */
public final class LoginArguments {
    /** The names of the options. */
    public static final List<String> NAMES =
            List.of("--user", "--password-file", "--tls", "--tls-ca", "--tls-cert", "--tls-key");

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
}
