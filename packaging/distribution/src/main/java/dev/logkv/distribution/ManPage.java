package dev.logkv.distribution;

import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Generates a man(7) page from the help texts of a command and its subcommands. */
final class ManPage {

    /** The text width on an 80-column terminal, after the page's indentation. */
    private static final int COLUMNS = 72;

    private final CommandLine command;
    private final String version;
    private final String date;

    /**
     * @param date the release date, such as 2026-01-01
     */
    ManPage(CommandLine command, String version, String date) {
        this.command = command.setUsageHelpWidth(COLUMNS);
        this.version = version;
        this.date = date;
    }

    String text() {
        var page = new StringBuilder();
        page.append(".TH LOGKV 1 \"%s\" \"LogKV %s\" \"User Commands\"\n".formatted(date, version));
        page.append(".SH NAME\nlogkv \\- create, read, copy, verify and repair LogKV stores\n");
        page.append(".SH SYNOPSIS\n.B logkv\n.I COMMAND\n[\\fIARGUMENT\\fR...]\n");
        page.append(".SH DESCRIPTION\n");
        appendHelp(page, command);
        page.append(".SH COMMANDS\n");
        appendSubcommands(page, "", command);
        page.append(
                """
                .SH ENVIRONMENT
                .TP
                .B JAVA_HOME
                The Java runtime to use, if it is version 25 or newer.
                If it is not set, logkv searches for one.
                An archive with its own runtime ignores it.
                .TP
                .B LOGKV_DEBUG
                If 1, errors are printed with a stack trace.
                .TP
                .B NO_COLOR
                If set, output is not coloured.
                .SH FILES
                .TP
                .I ~/.cache/logkv
                Caches that speed up startup. They are safe to delete.
                """);
        return page.toString();
    }

    private static void appendSubcommands(StringBuilder page, String prefix, CommandLine parent) {
        Map<String, CommandLine> commands = new TreeMap<>(parent.getSubcommands());
        commands.forEach((name, subcommand) -> {
            page.append(".SS ").append(prefix).append(name).append('\n');
            appendHelp(page, subcommand);
            appendSubcommands(page, prefix + name + " ", subcommand);
        });
    }

    /** Appends a command's help in no-fill mode, so that it looks as it does on a terminal. */
    private static void appendHelp(StringBuilder page, CommandLine command) {
        page.append(".nf\n");
        command.getUsageMessage(Ansi.OFF)
                .lines()
                .map(ManPage::escaped)
                .forEach(line -> page.append(line).append('\n'));
        page.append(".fi\n");
    }

    /**
     * Escapes a line for roff: a leading dot or quote starts a request, and a plain dash may render
     * as a hyphen.
     */
    private static String escaped(String line) {
        String text = line.replace("\\", "\\e").replace("-", "\\-");
        return text.startsWith(".") || text.startsWith("'") ? "\\&" + text : text;
    }
}
