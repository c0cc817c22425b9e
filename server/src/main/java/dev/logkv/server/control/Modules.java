package dev.logkv.server.control;

import dev.logkv.server.command.CommandTable;
import dev.logkv.server.resp.ReplyBuffer;

/** Reports the JSON type as Redis's module, which clients look for before they use the type. */
public record Modules(CommandTable commands) {
    public static final String JSON_NAME = "ReJSON";

    private static final int JSON_VERSION = 80_000;

    /** Writes the list of {@code MODULE LIST} and {@code HELLO}. */
    public void list(ReplyBuffer reply) {
        if (!commands.hasJson()) {
            reply.array(0);
            return;
        }
        reply.array(1);
        reply.map(4);
        reply.bulk("name");
        reply.bulk(JSON_NAME);
        reply.bulk("ver");
        reply.integer(JSON_VERSION);
        reply.bulk("path");
        reply.bulk("");
        reply.bulk("args");
        reply.array(0);
    }

    /** Writes the section of {@code INFO}, which exists only with the JSON type. */
    public static void describe(Report report) {
        report.add(
                "module",
                "name="
                        + JSON_NAME
                        + ",ver="
                        + JSON_VERSION
                        + ",api=1,filters=0,usedby=[],using=[],options=[]");
    }
}
