package dev.logkv.cli.serve;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Gives the JIT compilers the directives for a node, which are in a file beside the launcher's
 * {@code jit-commands}. The launcher cannot pass them, since it does not know whether a server is a
 * node, and a standalone one needs the optimizing compiler for some of that code.
 */
final class JitDirectives {
    private JitDirectives() {}

    /** Does nothing in a JVM that the launcher has not started. A failure costs only speed. */
    static void addForNode() {
        try {
            String commands =
                    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                            .getVMOption("CompileCommandFile")
                            .getValue();
            if (commands.endsWith("jit-commands")) {
                add(Path.of(commands).resolveSibling("jit-directives"));
            }
        } catch (JMException | RuntimeException e) {
            ServerLog.warn("cannot set up the JIT compiler, so this node starts slowly: " + e);
        }
    }

    static void add(Path file) throws JMException {
        String result =
                String.valueOf(
                        ManagementFactory.getPlatformMBeanServer()
                                .invoke(
                                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                                        "compilerDirectivesAdd",
                                        new Object[] {new String[] {"\"" + file + "\""}},
                                        new String[] {String[].class.getName()}));
        if (!result.contains("directives added")) {
            throw new JMException(result.strip());
        }
    }
}
