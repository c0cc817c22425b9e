package dev.logkv.server.control;

import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.resp.ReplyBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reports JSON and search as Redis's modules, which clients look for before they use them. */
public record Modules(CommandTable commands) {
    private static final List<Group> GROUPS = List.of(Group.JSON, Group.SEARCH);
    private static final int VERSION = 80_000;

    /** Returns the name of the module that has a group's commands in Redis, or null. */
    public static @Nullable String nameOf(Group group) {
        return group == Group.JSON ? "ReJSON" : group == Group.SEARCH ? "search" : null;
    }

    /** Writes the list of {@code MODULE LIST} and {@code HELLO}. */
    public void list(ReplyBuffer reply) {
        List<Group> groups = commands.hasJson() ? GROUPS : List.of();
        reply.array(groups.size());
        for (Group group : groups) {
            reply.map(4);
            reply.bulk("name");
            reply.bulk(Objects.requireNonNull(nameOf(group)));
            reply.bulk("ver");
            reply.integer(VERSION);
            reply.bulk("path");
            reply.bulk("");
            reply.bulk("args");
            reply.array(0);
        }
    }

    /** Writes the section of {@code INFO}, which exists only with the JSON type. */
    public static void describe(Report report) {
        for (Group group : GROUPS) {
            report.add(
                    "module",
                    "name="
                            + nameOf(group)
                            + ",ver="
                            + VERSION
                            + ",api=1,filters=0,usedby=[],using=[],options=[]");
        }
    }
}
