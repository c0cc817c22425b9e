package dev.logkv.cli.serve;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Installs the JIT compiler directives for a cluster node, from a file beside the launcher's {@code
 * jit-commands}. They keep some code from being optimized, which would slow down a standalone
 * server. The launcher therefore cannot pass them: it does not know whether a server is a node.
 */
final class JitDirectives {
    private JitDirectives() {}

    /** Installs the directives if the launcher has started this JVM. A failure is only logged. */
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
