package dev.logkv.cli.admin;

import dev.logkv.LogKV;
import dev.logkv.Repair;
import dev.logkv.cli.console.KeyText;
import dev.logkv.cli.console.Output;
import dev.logkv.server.load.RepairPass;

/**
 * The part of a repair that needs the server. It is apart from the command, whose class {@code
 * logkv --help} inspects without the server's jar.
 */
final class RedisKeyRepair {

    private RedisKeyRepair() {}

    /**
     * Does now what a server would do at its start, so that the damaged keys are listed with the
     * other losses. Returns whether nothing at all is lost.
     */
    static boolean run(Repair repair, Output out) {
        boolean[] isComplete = {repair.isComplete()};
        try (LogKV db = LogKV.open(repair.store())) {
            RepairPass.runIfDue(
                    db,
                    damage -> {
                        if (damage.isCertain() || !repair.isComplete()) {
                            isComplete[0] = false;
                            out.line(KeyText.onOneLine(damage.message()));
                            out.flush();
                        }
                    });
        }
        return isComplete[0];
    }
}
