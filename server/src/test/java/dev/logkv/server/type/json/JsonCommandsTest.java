package dev.logkv.server.type.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import dev.logkv.testkit.RespClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the replies of the JSON commands. {@link JsonModelTest} tests their edits. */
@Tag("slow")
@Tag("portable")
class JsonCommandsTest {
    @RegisterExtension final TestServer server = new TestServer(options -> options.jsonType(true));

    @Test
    void set_anySpelling_storesTheCompactText() {
        assertStored(" { \"a\" :\t[ 1 ,\r\n2.50 , 1E+2, -0 ] } ", "{\"a\":[1,2.50,1E+2,-0]}");
        assertStored(
                "\"\\u00e9\\/\\u0041\\ud83d\\ude00é\\u000a\\u001F\\u0022 \"",
                "\"é/A😀é\\n\\u001f\\\" \"");
        assertStored(
                "{\"a\":1,\"b\":{\"x\":1,\"x\":[]},\"\\u0061\":2,\"c\":0,\"a\":[3]}",
                "{\"a\":[3],\"b\":{\"x\":[]},\"c\":0}");
        assertStored("123456789012345678901234567890", "123456789012345678901234567890");
        assertStored("[".repeat(128) + "]".repeat(128), "[".repeat(128) + "]".repeat(128));
        String longTokens = "{\"" + "n".repeat(60_000) + "\":" + "1".repeat(2_000) + "}";
        assertStored(longTokens, longTokens);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "{",
                "[1,]",
                "{\"a\"}",
                "{a:1}",
                "'a'",
                "01",
                "1.",
                "+1",
                "NaN",
                "tru",
                "1 2",
                "{}}",
                "\"a",
                "\"\n\"",
                "\"\\x\"",
                "\"\\'\"",
                "\"\\ud800\"",
                "\"\\udc00\\ud800\"",
                "{\"\\ud800\":1}",
                "\"\u00c0\u0080\"",
                "\"\u00ed\u00a0\u0080\"",
                "\"\u00ff\"",
                "\u00ef\u00bb\u00bf1",
                "1\u0000",
                "/**/1"
            })
    void set_brokenJson_changesNothing(String bytes) {
        server.expect("JSON.SET k $ [1]", "+OK");
        assertThat(server.client().call("JSON.SET", "k", "$", bytes))
                .matches("-ERR (invalid|a string).*");
        server.expect("JSON.GET k", "[1]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "$.",
                "$..",
                "$...a",
                "$[",
                "$[]",
                "$[a]",
                "$['a]",
                "$['a',0]",
                "$[1:2:0]",
                "$[::-1]",
                "$[1.5]",
                "$[99999999999999999999]",
                "$.a b",
                "a]",
                "$[?]",
                "$[?(@.a)",
                "$[?(1)]",
                "$[?(@.a=1)]",
                "$[?(@.a=~'x')]",
                "$[?(@.a + 1>2)]",
                "$[?(length(@)>1)]",
                "$.a.length()",
                "$[?(@==[1])]",
                "$[?(!@.a)]"
            })
    void get_brokenPath_isRefused(String path) {
        assertThat(server.client().call("JSON.GET", "k", path))
                .startsWith("-ERR invalid JSON path at byte");
    }

    @Test
    void get_paths_selectInOrder() {
        Transcript.expect(
                server,
                """
                JSON.SET k $ {"a":[0,1,2,3],"b":{"a":"x","1:/$#%+^~-_":1},"q'\\"":2,"$a":3} => +OK
                JSON.GET k a => [0,1,2,3]
                JSON.GET k .a[-1] => 3
                JSON.GET k ["b"].a => "x"
                JSON.GET k $a => 3
                JSON.GET k $.b.1:/$#%+^~-_ => [1]
                JSON.GET k $['q\\'"',"\\u0024a",'none'] => [2,3]
                JSON.GET k $.a.[3,0,-4,-5,4] => [3,0,0]
                JSON.GET k $.a[-9:9:3] => [0,3]
                JSON.GET k $.a[1:9223372036854775807:9223372036854775807] => [1]
                JSON.GET k $.a[9:-9223372036854775808] => []
                JSON.GET k $..a => [[0,1,2,3],"x"]
                JSON.GET k ..a => [0,1,2,3]
                JSON.GET k $.none => []
                JSON.GET k .none => -ERR Path '.none' does not exist
                JSON.GET k b.a a[0] a[0] => {"b.a":"x","a[0]":0}
                JSON.GET k $["$a"] none NOESCAPE => {"$[\\"$a\\"]":[3],"none":[]}
                JSON.GET k b.a b.a => {"b.a":"x"}
                JSON.GET k a none => -ERR Path 'none' does not exist
                JSON.GET k FORMAT EXPAND $ => -ERR FORMAT is not supported
                JSON.GET none $ => nil
                SET string 1 => +OK
                JSON.MGET k none string $.b.a => [["x"], nil, nil]
                JSON.MGET k k .b.a => ["x", "x"]
                JSON.MGET k .none => [nil]
                """);
    }

    @Test
    void get_filters_compareByValue() {
        Transcript.expect(
                server,
                """
                JSON.SET k $ {"v":[2,2.0,"2","b","\\n",null,true,[2],{"x":1,"y":[2]},9007199254740993],"o":{"y":[2.0],"x":1}} => +OK
                JSON.GET k $.v[?(@==2)] => [2,2.0]
                JSON.GET k $.v[?@>9007199254740992] => [9007199254740993]
                JSON.GET k $.v[?(@<'2'||@>="b")] => ["b","\\n"]
                JSON.GET k $.v[?(@==null||@==true)] => [null,true]
                JSON.GET k $.v[?(@==$.o)].x => [1]
                JSON.GET k $.v[?(@..*==2&&(@.x||@.z))].x => [1]
                JSON.GET k $.o[?(@.none!=1)] => [[2.0],1]
                JSON.GET k $.v[0][?(@==2)] => []
                """);
        assertThat(
                        server.client()
                                .call(
                                        "JSON.GET",
                                        "k",
                                        "$.v[ ?( @.x <= -1e3 || $.o.x == @.x ) ].y[ 0 , 0 ]"))
                .isEqualTo("[2,2]");
    }

    @Test
    void get_withAStyle_breaksLinesOutsideStrings() {
        server.run("JSON.SET k $ {\"a\":[1,{},[]],\"b\\\\\":\"[,:\\\"\"}");
        server.expect(
                "JSON.GET k INDENT > $ NEWLINE | SPACE _",
                "[|>{|>>\"a\":_[|>>>1,|>>>{},|>>>[]|>>],|>>\"b\\\\\":_\"[,:\\\"\"|>}|]");
    }

    @Test
    void setAndMerge_withoutAMatch_addOnlyToAnObject() {
        Transcript.expect(
                server,
                """
                JSON.SET k $.a 1 => -ERR new objects must be created at the root
                JSON.SET k $ {} XX => nil
                JSON.MERGE k $ {"n":null,"l":[]} => +OK
                JSON.SET k . 1 NX => nil
                JSON.SET k $.a 1 XX => nil
                JSON.SET k $.a 1 NX => +OK
                JSON.SET k $.a 2 NX => nil
                JSON.SET k $.a 2 NX XX => -ERR syntax error
                JSON.SET k $.a 2 FPHA FP16 => -ERR FPHA is not supported
                JSON.SET k $.b.c 1 => nil
                JSON.SET k $.a.c 1 => nil
                JSON.SET k $.l[0] 1 => -ERR array index out of range
                JSON.SET k $..z 1 => -ERR Path '$..z' does not exist, and only a path of single names and indexes can add a value
                JSON.MERGE k $ {"n":null,"a":{"b":null,"c":[null]},"d":null} => +OK
                JSON.MERGE k $.e 5 => +OK
                JSON.MSET k $.e 6 new $ {} new $.f 7 => +OK
                JSON.MSET k $.e 8 new $.x.y 9 => -ERR Path '$.x.y' does not exist
                JSON.MSET k $.e 8 new => -ERR wrong number of arguments for 'json.mset' command
                JSON.MGET k new . => [{"l":[],"a":{"c":[null]},"e":6}, {"f":7}]
                """);
    }

    @Test
    void merge_nestedMatches_changesEachUnlessTheyCollide() {
        Transcript.expect(
                server,
                """
                JSON.SET k $ {"a":{"a":{}}} => +OK
                JSON.MERGE k $..a {"x":1} => +OK
                JSON.MERGE k $..a {"a":{"y":1}} => -ERR the patch would be merged twice into one value, because the path's matches are nested
                JSON.MERGE k $ {"a":x} => -ERR invalid JSON near byte 5
                JSON.GET k => {"a":{"a":{"x":1},"x":1}}
                """);
    }

    @Test
    void writes_beyond128Levels_areRefused() {
        String error = "-ERR a document can be at most 128 levels deep";
        String deep = "[".repeat(127) + "]".repeat(127);
        server.expect("JSON.SET k $ [[" + deep + "]]", error);
        server.expect("JSON.SET k $ {\"a\":[],\"o\":{}}", "+OK");
        server.expect("JSON.SET k $.o.b " + deep, error);
        server.expect("JSON.SET k $.a [" + deep + "]", error);
        server.expect("JSON.MERGE k $.o {\"b\":" + deep + "}", error);
        server.expect("JSON.ARRAPPEND k $.a 1 " + deep, error);
        server.expect("JSON.GET k", "{\"a\":[],\"o\":{}}");
        server.expect("JSON.SET k $.b " + deep, "+OK");
    }

    @Test
    void arithmetic_keepsIntegersAndRefusesOverflow() {
        Transcript.expect(
                server,
                """
                JSON.SET k $ [1,1.50,"x",9223372036854775806] => +OK
                JSON.NUMINCRBY k $[*] 1 => [2,2.5,null,9223372036854775807]
                JSON.NUMINCRBY k $[*] 1 => -ERR the result or an operand overflows a 64-bit integer
                JSON.NUMMULTBY k [:2] 1.5 => 3.75
                JSON.NUMMULTBY k $[0] 1e308 => -ERR the result is not a finite number
                JSON.NUMINCRBY k [2] 1 => -ERR Path '[2]' does not exist or not a number
                JSON.NUMINCRBY k $[0] "1" => -ERR the value must be a JSON number
                JSON.GET k => [3.0,3.75,"x",9223372036854775807]
                JSON.SET k $ [1e15,1e16,1.25e-5,1e-6,-12345678.5,1.5e300] => +OK
                JSON.NUMMULTBY k $.* 1 => [1000000000000000.0,1e16,0.0000125,1e-6,-12345678.5,1.5e300]
                """);
    }

    @Test
    void legacyPaths_replyForOneMatch() {
        Transcript.expect(
                server,
                """
                JSON.SET k . {"a":"\\u00e9\\n","o":{"a":"xy","t":true},"l":[1,2.0,2,[]]} => +OK
                JSON.STRLEN k ..a => :3
                JSON.STRAPPEND k ..a "z" => :3
                JSON.STRLEN k $..a => [:4, :3]
                JSON.STRLEN k => -WRONGTYPE wrong type of path value - expected string but found object
                JSON.STRLEN k none => -ERR Path 'none' does not exist
                JSON.STRAPPEND k "z" => -ERR Path '.' does not exist or not a string
                JSON.TOGGLE k o.t => false
                JSON.TOGGLE k $.o.* => [nil, :1]
                JSON.TOGGLE k a => -ERR Path 'a' does not exist or not a bool
                JSON.TYPE k l[1] => number
                JSON.TYPE k $.l[2:] => [integer, array]
                JSON.TYPE k none => nil
                JSON.OBJLEN k => :3
                JSON.OBJLEN k none => nil
                JSON.OBJKEYS k o => [a, t]
                JSON.OBJKEYS k none => nil
                JSON.ARRINDEX k l 2 => :2
                JSON.ARRINDEX k l 2 0 -2 => :-1
                JSON.ARRPOP k l[3] => nil
                JSON.ARRINSERT k l 5 0 => -ERR index out of bounds
                JSON.RESP k l => [+[, :1, 2, :2, [+[]]
                JSON.RESP k $.o => [[+{, a, xyz, t, +true]]
                JSON.DEBUG MEMORY k l => :12
                JSON.TYPE k a b => -ERR wrong number of arguments for 'json.type' command
                """);
    }

    @Test
    void absentKey_isAnErrorOrNull() {
        String error = "-ERR could not perform this operation on a key that doesn't exist";
        for (String name : "STRLEN ARRLEN OBJLEN OBJKEYS".split(" ", -1)) {
            server.expect("JSON." + name + " k", "nil");
            server.expect("JSON." + name + " k $", error);
        }
        for (String request :
                "CLEAR k,TOGGLE k $,ARRPOP k,ARRINDEX k $ 1,NUMINCRBY k . 1".split(",", -1)) {
            server.expect("JSON." + request, error);
        }
        Transcript.expect(
                server,
                """
                JSON.TYPE k $ => nil
                JSON.RESP k $ => nil
                JSON.DEL k $.a => :0
                JSON.DEBUG MEMORY k => :0
                JSON.DEBUG MEMORY k $ => []
                """);
    }

    @Test
    void resp3_hasNumbersAndWrappedTypes() {
        server.run("HELLO 3");
        Transcript.expect(
                server,
                """
                JSON.SET k $ [1,1.5,"x"] => +OK
                JSON.NUMINCRBY k $[*] 1 => [:2, ,2.5, _]
                JSON.NUMMULTBY k [0] 2 => [:4]
                JSON.TYPE k $[0] => [[integer]]
                JSON.TYPE k [0] => [integer]
                JSON.TYPE none => [_]
                JSON.RESP k => [+[, :4, ,2.5, x]
                JSON.SET k $ [-0,9223372036854775807,-9223372036854775808,10000000000000000000] => +OK
                JSON.RESP k => [+[, :0, :9223372036854775807, :-9223372036854775808, ,1e+19]
                """);
    }

    @Test
    void genericCommands_treatADocumentAsAKey() {
        String large = "[\"" + "x".repeat(20_000) + "\"]";
        server.expect("JSON.SET k $ " + large, "+OK");
        Transcript.expect(
                server,
                """
                SET string 1 => +OK
                TYPE k => +ReJSON-RL
                SCAN 0 TYPE ReJSON-RL => [0, [k]]
                OBJECT ENCODING k => raw
                MEMORY USAGE k => :20005
                GET k => WRONGTYPE
                APPEND k x => WRONGTYPE
                SORT k => WRONGTYPE
                JSON.SET string $ 1 => WRONGTYPE
                JSON.GET string => WRONGTYPE
                PEXPIRE k 100 => :1
                COPY k copy => :1
                RENAME copy other => +OK
                MOVE other 1 => :1
                JSON.SET k $ [1] => +OK
                JSON.ARRAPPEND k $ 2 => [:2]
                PTTL k => :100
                SELECT 1 => +OK
                JSON.ARRAPPEND other $ 2 => [:2]
                JSON.STRLEN other [0] => :20000
                """);
        server.advance(101);
        server.expect("JSON.GET other", "nil");
        assertThat(server.elements()).isZero();
    }

    @Test
    void changes_publishTheirCommand() {
        Transcript.expectEvents(
                server,
                """
                JSON.SET k $ {"a":[1],"b":1} => [json.set k]
                JSON.SET k $.none.x 1 => []
                JSON.NUMINCRBY k $.a 1 => []
                JSON.ARRPOP k $.a => [json.arrpop k]
                JSON.ARRPOP k $.a => []
                JSON.MSET k $.b 2 other $ 1 => [json.mset k, json.mset other]
                JSON.FORGET k $.a => [json.del k]
                JSON.DEL k $.b => [json.del k]
                """);
        server.expect("EXISTS k", ":0");
    }

    @Test
    void change_ofATrackedDocument_invalidatesIt() {
        RespClient cache = server.connect();
        server.run("JSON.SET k $ [1]");
        cache.run("HELLO 3");
        cache.run("CLIENT TRACKING ON");
        cache.run("JSON.GET k $[0]");
        server.run("JSON.NUMINCRBY k $[0] 1");
        assertThat(cache.read()).contains("invalidate, [k]");
    }

    private void assertStored(String json, String compact) {
        assertThat(server.client().call("JSON.SET", "k", "$", Text.utf8(json))).isEqualTo("+OK");
        server.expect("JSON.GET k", Text.utf8(compact));
    }
}
