package dev.logkv.style;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that no source depends on the machine's default locale. */
class LocaleRuleTest {

    @Test
    void sources_ofAllModules_dependOnNoLocale() throws IOException {
        Path root = JavaSource.projectRoot();
        List<JavaSource> sources = JavaSource.ofAllModules(root);

        assertThat(sources).hasSizeGreaterThan(500);
        // TimeConverter reads the machine's zone only to refuse a time that lacks one.
        assertThat(LocaleRule.violations(sources))
                .singleElement()
                .asString()
                .matches(".*/TimeConverter.java:\\d+: ZoneId.systemDefault.*");
    }

    @Test
    void modules_withTestsOfText_runThemInOtherLocales() throws IOException {
        Path root = JavaSource.projectRoot();
        List<String> modules =
                JavaSource.ofAllModules(root).stream()
                        .filter(source -> source.text().contains("\n@Tag(\"text\")\n"))
                        .map(source -> source.path().substring(0, source.path().indexOf("/src/")))
                        .distinct()
                        .toList();

        assertThat(modules).contains("cli");
        for (String module : modules) {
            assertThat(root.resolve(module).resolve("pom.xml"))
                    .content()
                    .contains("<locales.skip>false</locales.skip>");
        }
    }

    @Test
    void use_ofTheMachinesSettings_isReported() throws IOException {
        List<String> expressions =
                List.of(
                        "\"%012d.log\".formatted(number)",
                        "\"%s: %,d\".formatted(name, number)",
                        "(\"%s: \" + \"%.1f\").formatted(name, number)",
                        "format.formatted(number)",
                        "\"%s%\\156\"" /* an n */,
                        "\"%S\".formatted(name)",
                        "\"%tY\".formatted(date)",
                        "String.format(\"%s\", name)",
                        "System.out.printf(\"%d\", number)",
                        "text.toLowerCase()",
                        "names.map(String::toUpperCase)",
                        "text.getBytes()",
                        "new String(bytes)",
                        "new InputStreamReader(in)",
                        "new java.io.FileReader(file)",
                        "new PrintStream(out, true)",
                        "new Scanner(in)",
                        "new DecimalFormat(\"0.0\")",
                        "Charset.defaultCharset()",
                        "ZoneId.systemDefault()",
                        "java.time.LocalDate.now()",
                        "Locale.getDefault()",
                        "Collator.getInstance()",
                        "NumberFormat.getInstance()");

        assertThat(violations(expressions))
                .extracting(violation -> violation.substring(0, violation.indexOf(": ")))
                .containsExactlyElementsOf(
                        IntStream.range(0, expressions.size())
                                .mapToObj(i -> i + ".java:2")
                                .toList());
    }

    @Test
    void whatNamesThem_isAllowed() throws IOException {
        assertThat(
                        violations(
                                List.of(
                                        "\"%s of %s, %x, %c, 100%%\".formatted(name, number, bits, letter)",
                                        "String.format(Locale.ROOT, \"%,d\", number)",
                                        "System.out.printf(Locale.ROOT, format, number)",
                                        "text.toLowerCase(Locale.ROOT)",
                                        "text.getBytes(StandardCharsets.UTF_8)",
                                        "new String(bytes, StandardCharsets.UTF_8)",
                                        "new InputStreamReader(in, StandardCharsets.UTF_8)",
                                        "new PrintStream(out, true, StandardCharsets.UTF_8)",
                                        "LocalDate.now(clock)",
                                        "Instant.now()",
                                        "a /* text.getBytes() */",
                                        "\"text.getBytes()\"")))
                .isEmpty();
    }

    /** Checks each expression in its own file, named after its index. */
    private static List<String> violations(List<String> expressions) throws IOException {
        return LocaleRule.violations(
                IntStream.range(0, expressions.size())
                        .mapToObj(i ->
                                JavaSource.of(
                                        i + ".java",
                                        "class A {\n Object a = %s;\n}\n"
                                                .formatted(expressions.get(i))))
                        .toList());
    }
}
