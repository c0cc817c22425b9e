/** The logkv command. */
module dev.logkv.cli {
    requires de.siegmar.fastcsv;
    requires dev.logkv;
    requires info.picocli;
    requires org.apache.commons.io;
    requires org.jline.reader;
    requires org.jline.terminal;
    requires tools.jackson.core;
    requires static org.jspecify;

    // The launcher adds these modules only for 'serve', 'cluster', 'migrate', 'compact --server',
    // 'demo --cluster' and a cluster's backups.
    requires static dev.logkv.server;
    requires static java.logging;
    requires static jdk.management;

    // picocli fills the annotated fields of the commands by reflection
    opens dev.logkv.cli to
            info.picocli;
    opens dev.logkv.cli.admin to
            info.picocli;
    opens dev.logkv.cli.backup to
            info.picocli;
    opens dev.logkv.cli.cluster to
            info.picocli;
    opens dev.logkv.cli.data to
            info.picocli;
    opens dev.logkv.cli.demo to
            info.picocli;
    opens dev.logkv.cli.export to
            info.picocli;
    opens dev.logkv.cli.feed to
            info.picocli;
    opens dev.logkv.cli.migrate to
            info.picocli;
    opens dev.logkv.cli.option to
            info.picocli;
    opens dev.logkv.cli.plan to
            info.picocli;
    opens dev.logkv.cli.rows to
            info.picocli;
    opens dev.logkv.cli.serve to
            info.picocli;
    opens dev.logkv.cli.shell to
            info.picocli;
    opens dev.logkv.cli.time to
            info.picocli;
    opens dev.logkv.cli.transfer to
            info.picocli;

    // Prints each log message of the engine on one line, without starting java.util.logging.
    provides System.LoggerFinder with
            dev.logkv.cli.console.OneLineLoggers;
}
