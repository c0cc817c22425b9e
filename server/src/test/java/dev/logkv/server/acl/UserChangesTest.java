package dev.logkv.server.acl;

import static dev.logkv.build.Needs.Capability.POSIX_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.Needs;
import dev.logkv.server.DeclaredNames;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests {@code ACL SETUSER}, {@code DELUSER} and {@code SAVE}. */
class UserChangesTest extends AclServer {

    @Test
    void setUser_withoutAFile_addsToTheRules_andAppliesToOpenConnections() {
        server.restart(_ -> {});
        server.expect("ACL SETUSER u on >pw >old ~a +get", "+OK");
        RespClient client = login("u");
        assertThat(client.run("SET b 1")).isEqualTo(noCommand("set"));

        assertThat(
                        server.client()
                                .call(
                                        "ACL",
                                        "SETUSER",
                                        "u",
                                        "<old",
                                        "",
                                        "(+set ~b)",
                                        "-get",
                                        "+get"))
                .isEqualTo("+OK");

        assertThat(client.run("SET b 1")).isEqualTo("+OK");
        assertThat(client.run("GET b")).isEqualTo(NO_KEY);
        assertThat(server.client().list("ACL", "LIST"))
                .contains(
                        "user u on #"
                                + AclFiles.hash("pw")
                                + " ~a resetchannels -@all +get (~b resetchannels -@all +set)");
        assertThat(server.run("ACL SAVE")).contains("not configured to use an ACL file");
    }

    @Test
    void setUser_passwordOfAnyBytes_authenticates() {
        server.client().call("ACL", "SETUSER", "u", "on", Text.bytes("> \u00ff\0\n)"));

        assertThat(server.connect().call("AUTH", "u", Text.bytes(" \u00ff\0\n)"))).isEqualTo("+OK");
    }

    @Test
    void setUser_invalidOrUnwritableRule_changesNothing() {
        server.expect("ACL SETUSER u +ping", "+OK");
        String before = server.run("ACL LIST");

        for (String rule :
                List.of(
                        "+gett",
                        "<pw",
                        "(+get",
                        "~a +@all",
                        "~a\nuser x",
                        "(~a))",
                        "~\u00ff",
                        "(+get) >pw")) {
            for (String name : List.of("u", "new")) {
                assertThat(
                                server.client()
                                        .call(
                                                "ACL",
                                                "SETUSER",
                                                name,
                                                "on",
                                                "+get",
                                                Text.bytes(rule)))
                        .as(rule)
                        .startsWith("-ERR Error in ACL SETUSER modifier");
            }
        }
        for (String name : List.of("", "a b", "a\nb", "x".repeat(20_000))) {
            assertThat(server.client().call("ACL", "SETUSER", name)).startsWith("-ERR");
        }

        server.expect("ACL LIST", before);
    }

    @Test
    void setUser_off_keepsConnections_butALostChannelClosesItsSubscribers() {
        RespClient client = user("+@all &a");
        RespClient subscriber = login("u");
        subscriber.run("SUBSCRIBE a");

        server.expect("ACL SETUSER u off resetchannels", "+OK");

        assertThat(subscriber.read()).isEqualTo("closed");
        assertThat(client.run("PING")).isEqualTo("+PONG");
        assertThat(client.run("AUTH u pw")).startsWith("-WRONGPASS");
    }

    @Test
    void setUser_withoutAPasswordOnAReachableAddress_isRefused() {
        var source = new UserSource(null, List.of(), DeclaredNames.ALL, "pw", "192.0.2.1");

        assertThatThrownBy(() ->
                        source.change(
                                source.read(),
                                Text.bytes("default"),
                                List.of(Text.bytes("nopass"))))
                .hasMessageContaining("requires a password or mutual TLS");
    }

    @Test
    void delUser_closesTheUsersConnections_andSparesTheDefaultUser() {
        RespClient client = user("+@all");
        RespClient other = login("u");
        server.expect("ACL DELUSER u default", "-ERR The 'default' user cannot be removed");

        assertThat(client.run("ACL DELUSER u u nobody")).isEqualTo(":1");

        assertThat(other.read()).isEqualTo("closed");
        assertThat(client.run("PING")).startsWith("-NOAUTH");
        server.expect("ACL USERS", "[default]");
    }

    @Test
    void transaction_thatRecreatesAUser_closesTheOldConnections() {
        RespClient client = user("+ping");

        List.of("MULTI", "ACL DELUSER u", "ACL SETUSER u on >new +@all", "ACL USERS")
                .forEach(server::run);

        server.expect("EXEC", "[:1, +OK, [default, u]]");
        assertThat(client.read()).isEqualTo("closed");
    }

    @Test
    void save_writesOnlyHashes_andALoadRestoresTheSameUsers() throws IOException {
        server.expect(
                "ACL SETUSER u on >hunter2 %R~a bucket~b &c db=1 +@read -get (+set ~s)", "+OK");
        String saved = server.run("ACL LIST");

        server.expect("ACL SAVE", "+OK");

        assertThat(Files.readString(file())).doesNotContain("hunter2");
        server.expect("ACL DELUSER u", ":1");
        server.expect("ACL LOAD", "+OK");
        server.expect("ACL LIST", saved);
    }

    @Test
    void save_besideAPassword_leavesAFileWithWhichTheServerStarts() throws IOException {
        AclFiles.write(directory, "user a");
        server.restart(options -> options.aclFile(file()).password("pw"));
        RespClient client = login("default");

        assertThat(client.run("ACL SAVE")).isEqualTo("+OK");
        assertThat(Files.readString(file())).doesNotContain("default");

        client.run("ACL SETUSER default -flushall");
        assertThat(client.run("ACL SAVE")).isEqualTo("+OK");
        client.run("ACL SETUSER default resetpass >other");
        assertThat(client.run("ACL SAVE")).contains("rules lack that password");
        assertThat(client.run("ACL LOAD")).isEqualTo("+OK");
        assertThat(login("default").run("FLUSHALL")).isEqualTo(noCommand("flushall"));
    }

    @Test
    @Needs(POSIX_ATTRIBUTES)
    void save_throughALink_keepsTheLinkAndThePermissions() throws IOException {
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("r--r-----"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), file());
        server.restart(options -> options.aclFile(link));
        server.run("ACL SETUSER u");

        server.expect("ACL SAVE", "+OK");

        assertThat(file()).content().contains("user u off");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("r--r-----");
        assertThat(directory).isDirectoryNotContaining("glob:**.tmp");
    }

    @Test
    void save_thatCannotReplaceTheFile_failsAndLeavesNothingBehind() throws IOException {
        Files.delete(file());
        Files.createDirectories(file().resolve("obstacle"));

        assertThat(server.run("ACL SAVE")).startsWith("-ERR cannot write the ACL file");

        assertThat(directory).isDirectoryNotContaining("glob:**.tmp");
    }

    private Path file() {
        return directory.resolve("users.acl");
    }
}
