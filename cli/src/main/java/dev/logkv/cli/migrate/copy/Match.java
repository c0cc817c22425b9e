package dev.logkv.cli.migrate.copy;

import dev.logkv.cli.console.KeyText;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** The options {@code --match}, {@code --overwrite} and {@code --compare}. */
public record Match(String pattern, boolean overwrites, boolean onlyCompares) {
    private static final Pattern TOKEN = Pattern.compile("(?s)\\\\x\\p{XDigit}{2}|\\\\?.");

    /**
     * Returns the glob pattern for {@code SCAN}. Decodes the escapes with which messages print key
     * names, such as {@code \xNN}, because {@code SCAN} does not understand them.
     */
    byte[] glob() {
        var glob = new ByteArrayOutputStream();
        for (var token = TOKEN.matcher(pattern); token.find(); ) {
            byte[] text = token.group().getBytes(StandardCharsets.UTF_8);
            byte[] escaped = text[0] == '\\' ? KeyText.unescape(text) : null;
            if (escaped != null && "\\*?[]^-".indexOf(escaped[0]) >= 0) {
                glob.write('\\');
            }
            glob.writeBytes(escaped == null ? text : escaped);
        }
        return glob.toByteArray();
    }
}
