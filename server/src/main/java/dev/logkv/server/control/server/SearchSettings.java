package dev.logkv.server.control.server;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.Rows;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Glob;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.Searches;
import dev.logkv.server.search.aggregate.Steps;
import dev.logkv.server.search.match.Formula;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The parameters of search, and {@code FT.CONFIG}, which has other names for them than {@code
 * CONFIG}.
 */
public final class SearchSettings {
    private SearchSettings() {}

    public static void declare(CommandTable table, Searches searches) {
        Map<String, Setting> byName = of(searches);
        Rows group = table.group(Group.SEARCH);
        group.node("ft.config|get", 3, "option")
                .noKeys()
                .ordinary()
                .runs(call -> get(call, byName));
        group.node("ft.config|set", 4, "option value")
                .noKeys()
                .admin()
                .runs(call -> set(call, byName));
    }

    /** Returns the parameters by their names in {@code FT.CONFIG}. */
    static Map<String, Setting> of(Searches searches) {
        String resultsMax = Integer.toString(Steps.RESULTS_MAX);
        return new TreeMap<>(
                Map.of(
                        "DEFAULT_DIALECT",
                        Setting.integer(
                                "search-default-dialect",
                                1,
                                4,
                                searches::defaultDialect,
                                dialect -> searches.setDefaultDialect((int) dialect)),
                        "MAXSEARCHRESULTS",
                        Setting.fixed(
                                "search-max-search-results",
                                () -> resultsMax,
                                "the limit is fixed"),
                        "MAXAGGREGATERESULTS",
                        Setting.fixed(
                                "search-max-aggregate-results",
                                () -> resultsMax,
                                "the limit is fixed"),
                        "TIMEOUT",
                        Setting.integer(
                                "search-timeout",
                                0,
                                Integer.MAX_VALUE,
                                searches::defaultTimeoutMillis,
                                searches::setDefaultTimeoutMillis),
                        "DEFAULT_SCORER",
                        new Setting(
                                List.of("search-default-scorer"),
                                () -> searches.defaultFormula().keyword(),
                                name -> searches.setDefaultFormula(scorer(name))),
                        "ON_TIMEOUT",
                        Setting.fixed("search-on-timeout", () -> "fail", "no result is partial")));
    }

    private static Formula scorer(String name) {
        try {
            return Formula.named(name);
        } catch (CommandException e) {
            throw new IllegalArgumentException("the scorer is not supported", e);
        }
    }

    private static void get(Call call, Map<String, Setting> byName) {
        byte[] pattern = Text.bytes(call.keyword(2));
        List<Map.Entry<String, Setting>> found =
                byName.entrySet().stream()
                        .filter(entry -> Glob.matches(pattern, Text.bytes(entry.getKey())))
                        .toList();
        ReplyBuffer reply = call.reply();
        if (reply.isResp3()) {
            reply.map(found.size());
        } else {
            reply.array(found.size());
        }
        for (Map.Entry<String, Setting> entry : found) {
            if (!reply.isResp3()) {
                reply.array(2);
            }
            reply.bulk(entry.getKey());
            reply.bulk(entry.getValue().getter().get());
        }
    }

    private static void set(Call call, Map<String, Setting> byName) {
        Setting setting = byName.get(call.keyword(2));
        if (setting == null) {
            throw new CommandException("ERR the option '" + call.keyword(2) + "' is not supported");
        }
        ConfigCommands.change(call, setting, call.keyword(2), Text.of(call.argument(3)));
        call.reply().ok();
    }
}
