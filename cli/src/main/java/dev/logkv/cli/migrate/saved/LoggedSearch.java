package dev.logkv.cli.migrate.saved;

import dev.logkv.cli.migrate.follow.Replicated;
import dev.logkv.server.resp.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Translates the internal forms in which Redis logs its search commands into the public ones. */
final class LoggedSearch {
    private static final Pattern NAME = Pattern.compile("_?FT\\._?(.+?)(?:IFN?X)?$");

    private LoggedSearch() {}

    static boolean isSearch(Replicated command) {
        return NAME.matcher(command.name()).matches();
    }

    /** Returns the words of the public command. */
    static List<byte[]> translate(Replicated command) {
        String name = NAME.matcher(command.name()).replaceFirst("$1");
        var words = new ArrayList<>(command.words());
        words.set(0, Text.bytes("FT." + name));
        String option = words.size() > 2 ? Text.of(words.get(2)).toUpperCase(Locale.ROOT) : "";
        if (name.equals("ALTER") && option.equals("SKIPINITIALSCAN")) {
            words.remove(2);
        } else if (name.matches("DROP(INDEX)?") && words.size() > 1) {
            // Later versions log each deleted key, and add _FORCEKEEPDOCS.
            boolean deletesKeys = name.equals("DROP") ? option.isEmpty() : option.equals("DD");
            return List.of(
                    Text.bytes("FT.DROPINDEX"), words.get(1), Text.bytes(deletesKeys ? "DD" : ""));
        }
        return words;
    }
}
