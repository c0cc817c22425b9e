package dev.logkv.cli.shell;

/** Expands a leading {@code ~} in a path to the home directory. */
final class HomeDirectory {

    private HomeDirectory() {}

    /** Returns the expanded path, or the same one if it does not start with {@code ~}. */
    static String expand(String name) {
        if (!name.equals("~") && !name.startsWith("~/")) {
            return name;
        }
        String home = System.getenv("HOME"); // as other shells do; user.home may differ
        return (home == null ? System.getProperty("user.home") : home) + name.substring(1);
    }
}
