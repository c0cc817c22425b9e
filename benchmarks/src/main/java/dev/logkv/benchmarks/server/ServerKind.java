package dev.logkv.benchmarks.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The measured servers and their settings. */
enum ServerKind {
    LOGKV("LogKV"),
    REDIS("Redis"),
    KVROCKS("Kvrocks");

    private final String title;

    ServerKind(String title) {
        this.title = title;
    }

    /** Returns the servers of a comma-separated list of names. */
    static List<ServerKind> parse(String names) {
        return Names.select("server", names, List.of(values()));
    }

    String title() {
        return title;
    }

    /** Returns the arguments for a server on loopback that syncs before each reply, or not. */
    List<String> arguments(Path directory, int port, boolean sync) {
        String options =
                switch (this) {
                    case LOGKV -> sync ? "--sync" : "";
                    case REDIS ->
                            "--appendonly yes --appendfsync " + (sync ? "always" : "everysec");
                    case KVROCKS -> "--rocksdb.write_options.sync " + (sync ? "yes" : "no");
                };
        var arguments = new ArrayList<String>();
        arguments.addAll(List.of(this == LOGKV ? "serve" : "--dir", directory.toString()));
        arguments.addAll(
                List.of(("--bind " + Server.HOST + " --port " + port + " " + options).split(" ")));
        if (this == REDIS) {
            arguments.addAll(List.of("--save", ""));
        }
        return arguments;
    }
}
