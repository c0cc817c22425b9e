package dev.logkv.style;

import static java.util.Objects.requireNonNull;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Forbids calls that depend on the default locale, time zone or charset, so that input and output
 * are the same on every machine.
 *
 * <p>The check is syntactic: it sees method names and argument counts, but not types.
 */
final class LocaleRule extends TreeScanner<@Nullable Void, @Nullable Void> {

    /** Format conversions that depend on the locale: digits, case mapping and dates. */
    private static final Pattern DEPENDENT =
            Pattern.compile("%(\\d+\\$|<)?[-#+ 0,(]*\\d*(\\.\\d+)?([deEfgGaAS]|[tT][a-zA-Z])");

    private static final Pattern LINE_END = Pattern.compile("%[n]");

    /** Formatting methods that take a locale as their first argument. */
    private static final Set<String> FORMATS = Set.of("format", "printf");

    /** Methods that use a platform default when called without arguments. */
    private static final Set<String> WITHOUT_ARGUMENTS =
            Set.of("toLowerCase", "toUpperCase", "getBytes", "systemDefault", "defaultCharset");

    /** Methods that use a platform default only when called on these types. */
    private static final Map<String, Set<String>> OF_TYPES =
            Map.of(
                    "now", Set.of("LocalDate", "LocalTime", "LocalDateTime", "ZonedDateTime"),
                    "getDefault", Set.of("Locale", "TimeZone"),
                    "getInstance", Set.of("Calendar", "Collator", "NumberFormat", "DateFormat"),
                    "lineSeparator", Set.of("System"));

    /**
     * Types that take a charset or a locale as their last argument, with the number of arguments
     * before it.
     */
    private static final Map<String, Integer> NAMED_AFTER =
            Map.of(
                    "DecimalFormat", 1,
                    "MessageFormat", 1,
                    "SimpleDateFormat", 1,
                    "String", 1,
                    "InputStreamReader", 1,
                    "OutputStreamWriter", 1,
                    "FileReader", 1,
                    "FileWriter", 1,
                    "PrintStream", 2,
                    "Scanner", 1);

    private final JavaSource source;
    private final List<String> violations = new ArrayList<>();
    private final PositionOf positions;

    /** Returns the position of a syntax node in the file. */
    private interface PositionOf {
        long start(Tree tree);
    }

    private LocaleRule(JavaSource source, PositionOf positions) {
        this.source = source;
        this.positions = positions;
    }

    /** Returns a message for each violation in the files. */
    static List<String> violations(List<JavaSource> sources) throws IOException {
        var found = new ArrayList<String>();
        Map<URI, JavaSource> files =
                sources.stream().collect(Collectors.toMap(Text::uri, source -> source));
        List<Text> texts = sources.stream().map(Text::new).toList();
        JavacTask task =
                (JavacTask)
                        ToolProvider.getSystemJavaCompiler()
                                .getTask(
                                        null,
                                        null,
                                        ignored -> {},
                                        List.of("-proc:none"),
                                        null,
                                        texts);
        var positions = com.sun.source.util.Trees.instance(task).getSourcePositions();
        for (CompilationUnitTree unit : task.parse()) {
            JavaSource source = requireNonNull(files.get(unit.getSourceFile().toUri()));
            var rule = new LocaleRule(source, tree -> positions.getStartPosition(unit, tree));
            rule.scan(unit, null);
            found.addAll(rule.violations);
        }
        return found;
    }

    @Override
    public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void unused) {
        String method = lastName(call.getMethodSelect());
        List<? extends ExpressionTree> arguments = call.getArguments();
        if (method.equals("formatted")
                && call.getMethodSelect() instanceof MemberSelectTree select
                && !isIndependent(select.getExpression())) {
            report(call, "String.format(Locale.ROOT, ...) where numbers are formatted");
        } else if (FORMATS.contains(method)
                && call.getMethodSelect() instanceof MemberSelectTree
                && !arguments.isEmpty()
                && !isLocale(arguments.getFirst())
                && (arguments.size() > 1 || arguments.getFirst() instanceof LiteralTree)) {
            report(call, "the first argument is a locale");
        } else if (arguments.isEmpty()
                && (WITHOUT_ARGUMENTS.contains(method)
                        || OF_TYPES.getOrDefault(method, Set.of()).contains(owner(call)))
                && !isRemembered(method)) {
            report(call, "it depends on the machine's settings");
        }
        return super.visitMethodInvocation(call, null);
    }

    @Override
    public @Nullable Void visitLiteral(LiteralTree literal, @Nullable Void unused) {
        if (literal.getValue() instanceof String text && LINE_END.matcher(text).find()) {
            report(literal, "the end of a line is \\n everywhere");
        }
        return null;
    }

    @Override
    public @Nullable Void visitMemberReference(
            MemberReferenceTree reference, @Nullable Void unused) {
        if (WITHOUT_ARGUMENTS.contains(reference.getName().toString())) {
            report(reference, "it depends on the machine's settings");
        }
        return super.visitMemberReference(reference, null);
    }

    @Override
    public @Nullable Void visitNewClass(NewClassTree made, @Nullable Void unused) {
        String type = lastName(made.getIdentifier());
        int count = made.getArguments().size();
        if (count > 0 && count <= NAMED_AFTER.getOrDefault(type, 0)) {
            report(made, "name the charset or the locale");
        }
        return super.visitNewClass(made, null);
    }

    /** Allows a test to read the default locale in order to restore it. */
    private boolean isRemembered(String method) {
        return method.equals("getDefault") && source.path().contains("src/test/");
    }

    /** Returns whether a format is a literal with no locale-dependent conversion. */
    private static boolean isIndependent(ExpressionTree format) {
        return switch (format) {
            case LiteralTree literal ->
                    !DEPENDENT.matcher(String.valueOf(literal.getValue())).find();
            case ParenthesizedTree inner -> isIndependent(inner.getExpression());
            case BinaryTree sum ->
                    isIndependent(sum.getLeftOperand()) && isIndependent(sum.getRightOperand());
            default -> false;
        };
    }

    private static boolean isLocale(ExpressionTree argument) {
        return argument instanceof MemberSelectTree select
                && lastName(select.getExpression()).equals("Locale");
    }

    private static String owner(MethodInvocationTree call) {
        return call.getMethodSelect() instanceof MemberSelectTree select
                ? lastName(select.getExpression())
                : "";
    }

    private static String lastName(Tree tree) {
        return switch (tree) {
            case IdentifierTree name -> name.getName().toString();
            case MemberSelectTree select -> select.getIdentifier().toString();
            default -> "";
        };
    }

    private void report(Tree tree, String why) {
        String text = tree.toString().replaceAll("\\s+", " ");
        violations.add(
                "%s:%s: %.60s: %s"
                        .formatted(
                                source.path(),
                                source.lineOf((int) positions.start(tree)),
                                text,
                                why));
    }

    /** An in-memory source file for the compiler. */
    private static final class Text extends SimpleJavaFileObject {

        private final JavaSource source;

        Text(JavaSource source) {
            super(uri(source), JavaFileObject.Kind.SOURCE);
            this.source = source;
        }

        static URI uri(JavaSource source) {
            return URI.create("string:///" + source.path());
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return source.text();
        }
    }
}
