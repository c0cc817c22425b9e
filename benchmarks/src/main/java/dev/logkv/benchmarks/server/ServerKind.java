package dev.logkv.benchmarks.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The measured servers and their settings. */
public enum ServerKind {
    LOGKV("LogKV"),
    REDIS("Redis"),
    VALKEY("Valkey"),
    KVROCKS("Kvrocks"),
    ETCD("etcd");

    /** The help of an option that {@link #parse} reads. */
    static final String CHOICES = "logkv, redis, valkey, kvrocks or all.";

    private final String title;

    ServerKind(String title) {
        this.title = title;
    }

    /** Returns the Redis-protocol servers of a comma-separated list of names. */
    static List<ServerKind> parse(String names) {
        return Names.select("server", names, List.of(LOGKV, REDIS, VALKEY, KVROCKS));
    }

    public String title() {
        return title;
    }

    boolean hasAppendOnlyFile() {
        return this == REDIS || this == VALKEY;
    }

    /** Returns the arguments for a server on loopback that syncs before each reply, or not. */
    List<String> arguments(Path directory, int port, boolean sync) {
        String options =
                switch (this) {
                    case LOGKV -> sync ? "--sync" : "";
                    case REDIS, VALKEY ->
                            "--appendonly yes --appendfsync " + (sync ? "always" : "everysec");
                    case KVROCKS -> "--rocksdb.write_options.sync " + (sync ? "yes" : "no");
                    case ETCD -> "--log-level warn"; // it always syncs
                };
        String address =
                this == ETCD
                        ? "--listen-client-urls %1$s --advertise-client-urls %1$s"
                                .formatted(Server.url(port))
                        : "--bind " + Server.HOST + " --port " + port;
        var arguments = new ArrayList<String>();
        arguments.add(this == LOGKV ? "serve" : this == ETCD ? "--data-dir" : "--dir");
        arguments.add(directory.toString());
        arguments.addAll(List.of((address + " " + options).split(" ")));
        if (hasAppendOnlyFile()) {
            arguments.addAll(List.of("--save", ""));
        }
        return arguments;
    }
}
