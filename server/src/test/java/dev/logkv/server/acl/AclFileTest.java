package dev.logkv.server.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.server.DeclaredNames;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.testing.AclFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the syntax of ACL files, and how a file combines with a password and an address. */
class AclFileTest {
    private static final String HASH = AclFiles.hash("secret");

    @TempDir private Path directory;

    private List<String> read(String text) {
        return describe(AclFile.read(AclFiles.write(directory, text), DeclaredNames.ALL));
    }

    private List<String> read(byte[] bytes) throws IOException {
        return describe(
                AclFile.read(
                        Files.write(directory.resolve("users.acl"), bytes), DeclaredNames.ALL));
    }

    private static List<String> describe(Collection<User> users) {
        return users.stream().map(User::describe).toList();
    }

    @Test
    void read_passwordInClearText_equalsItsHash() {
        assertThat(read("user a on >old >sécret) <old"))
                .isEqualTo(read("user a on #" + AclFiles.hash("sécret)")));
    }

    @Test
    void read_eachKindOfRule_givesALineThatReadsTheSame() {
        List<String> expected =
                List.of(
                        "user a off resetchannels -@all",
                        "user b on nopass ~* bucket~* &* +@all",
                        "user c on #"
                                + HASH
                                + " ~x %W~y bucket%R~z resetchannels &n:* -@all +@geo -config|set +select|0",
                        "user d off ~k resetchannels -@all (~a resetchannels -@all +get) (resetchannels -@all +set)",
                        "user e off resetchannels -@all +monitor");

        assertThat(
                        read(
                                """
                                user a
                                USER b ON #(old) NOPASS ~k allkeys allbuckets allchannels -get allcommands
                                user c on nopass #(old) #(secret) !%s %%R~x %%w~x %%W~y bucket%%R~z &n:* +@GEO -config|set +select|0
                                user d (+del) clearselectors ~j resetkeys ~k &c resetchannels bucket~b resetbuckets (+get ~a) ( +set )
                                user e on nopass ~* +@all (+get) reset sanitize-payload +monitor
                                """
                                        .formatted(AclFiles.hash("old"))))
                .isEqualTo(expected);
        assertThat(read(String.join("\n", expected))).isEqualTo(expected);
    }

    @Test
    void read_asEditorsSaveIt_givesTheSameUsers() throws IOException {
        String clean = "user j\u00fcrgen on #" + HASH + " ~gr\u00fcn:* resetchannels -@all +get";
        String untidy =
                "\ufeff# the team\r\n\r\n \t"
                        + clean.replace(" ", " \t").replace(HASH, HASH.toUpperCase(Locale.ROOT))
                        + " \r  # end";

        for (var charset :
                List.of(
                        StandardCharsets.UTF_8,
                        StandardCharsets.UTF_16LE,
                        StandardCharsets.UTF_16BE)) {
            assertThat(read(untidy.getBytes(charset))).as(charset.name()).containsExactly(clean);
        }
        for (var charset : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE)) {
            assertThatThrownBy(() -> read(clean.getBytes(charset)))
                    .hasMessageEndingWith("line 1: the text is not UTF-8; save the file as UTF-8");
        }
    }

    @Test
    void read_ruleThatCannotBeHonored_namesFileAndLineButNoPassword() {
        String cases =
                """
                user a on > hunter2 => a password is empty
                user a on hunter2 => rule 2 after the name is not a known rule
                user a on #hunter2 => not a SHA-256 hash
                user a on # hunter2 => a comment needs a line of its own
                user >hunter2 on => the user's name must precede the password
                user a (>hunter2) => is in a selector, but not about commands
                requirepass hunter2 => a line must be 'user NAME RULE ...'
                user => a line must be
                #(x) -flushall => a password hash must be on the same line as its user
                user a +gett => '+gett' names no command
                user a -config|sett => '-config|sett' names no command
                user a -@dangrous => '-@dangrous' names no category
                user a -select|0 => such rules can only allow
                user a %X~k => not a known rule
                user a db=1, => not a known rule
                user a db=-1 => not a known rule
                user a -config.set => '-config.set' names no command
                user a (+get ~k => lacks its closing parenthesis
                user a (+get ~k)) => is in a selector
                user a (+get (+set)) => is in a selector
                user a ~k\u00a0-flushall => the invisible character U+00A0
                user first => the user 'first' is defined twice
                """;
        for (String line : cases.lines().toList()) {
            String[] parts = line.split(" => ", 2);
            assertThatThrownBy(() -> read("user first\n\n" + parts[0]), "%s", line)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith(directory.resolve("users.acl") + ", line 3: ")
                    .hasMessageContaining(parts[1])
                    .hasMessageNotContaining("hunter2");
        }
    }

    @Test
    void read_noUsableFile_namesTheCause() {
        assertThatThrownBy(() -> AclFile.read(directory.resolve("none"), DeclaredNames.ALL))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageEndingWith("none: no such file");
        assertThatThrownBy(() -> AclFile.read(directory, DeclaredNames.ALL))
                .hasMessageEndingWith("not a regular file");
        assertThatThrownBy(() -> read(new byte[5 << 20])).hasMessageEndingWith("larger than 4 MiB");
        assertThatThrownBy(
                        new UserSource(
                                        AclFiles.write(directory, "# none"),
                                        List.of(),
                                        DeclaredNames.ALL,
                                        null,
                                        null)
                                ::read)
                .hasMessageEndingWith("defines no user");
    }

    @Test
    void defaultUser_notInTheFile_isOffOrHasThePassword() {
        Path file = AclFiles.write(directory, "user a");

        assertThat(
                        new UserSource(file, List.of(), DeclaredNames.ALL, null, null)
                                .read()
                                .defaultUser()
                                .describe())
                .isEqualTo("user default off resetchannels -@all");
        assertThat(
                        new UserSource(file, List.of(), DeclaredNames.ALL, "secret", null)
                                .read()
                                .defaultUser()
                                .describe())
                .isEqualTo("user default on #" + HASH + " ~* bucket~* &* +@all");
        AclFiles.write(directory, "user default off");
        assertThatThrownBy(new UserSource(file, List.of(), DeclaredNames.ALL, "secret", null)::read)
                .hasMessageContaining("line 1: the server's password already defines the user");
    }

    @Test
    void options_usersThatLeaveTheServerOpenOrConflict_areRefused() {
        ServerOptions.Builder options =
                ServerOptions.builder()
                        .bind(InetAddress.ofLiteral("192.0.2.1"))
                        .user("a", List.of("on", ">x"));

        assertThatThrownBy(options::build).hasMessageContaining("requires a password");
        options.user("default", List.of("off")).build();
        assertThatThrownBy(options.password("x")::build).hasMessageContaining("lack that password");
        options.user("default", List.of("on", ">x")).build();
        assertThatThrownBy(options.aclFile(AclFiles.write(directory, "user b"))::build)
                .hasMessageContaining("both in the settings and by an ACL file");
    }

    @Test
    void options_nopassUserOnAReachableAddress_areRefusedUnlessItIsOff() {
        ServerOptions.Builder options =
                ServerOptions.builder().bind(InetAddress.ofLiteral("192.0.2.1"));

        options.aclFile(AclFiles.write(directory, "user a on #(x)\nuser b off nopass")).build();
        options.aclFile(AclFiles.write(directory, "user a on #(x)\nuser b on nopass"));

        assertThatThrownBy(options.password("x")::build)
                .hasMessageContaining(
                        "line 2: the user 'b' is on with nopass, but listening on 192.0.2.1 requires a password or mutual TLS");
    }
}
