package dev.logkv.cli.serve;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the {@code serve} command, as given. */
final class ServeArguments {

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "Port for Redis clients; 0 chooses a free one. Default: 6379.")
    int port = 6379;

    @Option(
            names = "--bind",
            paramLabel = "ADDRESS",
            description =
                    "Address to listen on; 0.0.0.0 for all. Any but a loopback address needs a"
                            + " password or --tls-ca. Default: 127.0.0.1.")
    String bind = "127.0.0.1";

    @Option(
            names = "--sync",
            description =
                    "Fsync writes before acknowledging them. Without this, an acknowledged write"
                            + " survives a process crash immediately, but a power loss only after"
                            + " about a second.")
    boolean sync;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "Require the password in this file, which has one line of UTF-8. Default: the"
                            + " environment variable LOGKV_PASSWORD, or no password.")
    @Nullable Path passwordFile;

    @Option(
            names = "--max-clients",
            paramLabel = "N",
            description =
                    "Maximum number of connections. Default: 16384, or what the limit on open"
                            + " files allows.")
    int clientsMax = 16_384;
}
