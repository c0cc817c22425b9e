package dev.logkv.tests.cluster.fault;

import java.util.function.Consumer;

/**
 * The kinds of fault. Each injects itself, lasts for a while and heals. "Leader" and "follower"
 * refer to a random shard.
 */
enum Fault {
    KILL_LEADER(ProcessFaults::killLeader),
    KILL_FOLLOWER(ProcessFaults::killFollower),
    KILL_TWO(ProcessFaults::killTwo),
    KILL_ALL(ProcessFaults::killAll),
    TERMINATE(ProcessFaults::terminate),
    PAUSE_LEADER(ProcessFaults::pauseLeader),
    PAUSE_FOLLOWERS(ProcessFaults::pauseFollowers),
    CLOCK_FORWARD(stage -> ProcessFaults.jumpClock(stage, 1)),
    CLOCK_BACK(stage -> ProcessFaults.jumpClock(stage, -1)),
    CLOCK_AT_BOOT(ProcessFaults::bootWithWrongClock),
    ISOLATE(NetworkFaults::isolate),
    BRIDGE(NetworkFaults::bridge),
    ONE_WAY(NetworkFaults::oneWay),
    FULL_DISK(DiskFaults::fill),
    WIPE(DiskFaults::wipe),
    LOSE_TAIL(DiskFaults::loseTail),
    CORRUPT(DiskFaults::corrupt),
    HUNG_LEADER(FsyncFaults::hangLeader),
    HUNG_FOLLOWER(FsyncFaults::hangFollower),
    SLOW_DISK(FsyncFaults::slowOne),
    SLOW_DISKS(FsyncFaults::slowAll),
    EMPTY_VOLUMES(AddressFaults::emptyVolumes),
    REUSED_ADDRESS(AddressFaults::reuse),
    FOREIGN_NODE(AddressFaults::foreignNode),
    BAD_JOIN(AddressFaults::badJoin),
    JOIN(MembershipFaults::join),
    REMOVE(MembershipFaults::remove),
    CANCEL_REMOVAL(MembershipFaults::cancelRemoval),
    REPAIR(MembershipFaults::repair),
    MOVE_LEADER(MembershipFaults::moveLeader),
    REBALANCE(MembershipFaults::rebalance),
    HUNG_READING_LEADER(FsyncFaults::hangReadingLeader),
    SPLIT(SplitFaults::interrupted),
    SPLIT_EARLY_CRASH(stage -> SplitFaults.crashing(stage, 0)),
    SPLIT_LATE_CRASH(stage -> SplitFaults.crashing(stage, 21));

    @SuppressWarnings("ImmutableEnumChecker") // a stateless function
    private final Consumer<Stage> injection;

    Fault(Consumer<Stage> injection) {
        this.injection = injection;
    }

    void inject(Stage stage) {
        injection.accept(stage);
    }
}
