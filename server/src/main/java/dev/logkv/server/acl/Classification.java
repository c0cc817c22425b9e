package dev.logkv.server.acl;

import dev.logkv.server.command.Category;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Permission;
import dev.logkv.server.resp.Text;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The columns of the command table that only ACLs use, where they do not follow from a command's
 * group and flags. They are Redis 7.0's, so that a rule grants here what it grants there.
 */
public final class Classification {
    private final Map<String, Command> commands = new HashMap<>();

    private Classification(CommandTable table) {
        table.all().forEach(command -> commands.put(command.name(), command));
    }

    /** Completes a table in which all commands have been declared. */
    public static void declare(CommandTable table) {
        var classification = new Classification(table);
        classification.declareFlags();
        classification.declareSubjects();
        classification.declarePermissions();
    }

    private void declareFlags() {
        named(
                        """
                asking auth echo hello ping quit readonly readwrite reset select role time
                discard multi unwatch watch publish spublish
                dbsize exists expire expireat expiretime move persist pexpire pexpireat pexpiretime
                pttl renamenx swapdb touch ttl type unlink
                append decr decrby get getbit getdel getex getset incr incrby incrbyfloat mget setnx
                strlen
                hdel hexists hget hincrby hincrbyfloat hlen hmget hmset hset hsetnx hstrlen
                llen lpop lpush lpushx rpop rpush rpushx
                sadd scard sismember smismember smove spop srem
                bzpopmax bzpopmin zadd zcard zcount zincrby zlexcount zmscore zpopmax zpopmin zrank
                zrem zrevrank zscore
                xack xadd xautoclaim xclaim xdel xlen xsetid
                kv.cas kv.del kv.get kv.put
                """)
                .forEach(command -> command.with(Flag.FAST));
        named(
                        """
                acl|deluser acl|dryrun acl|getuser acl|list acl|load acl|log acl|save acl|setuser
                acl|users
                client|kill client|list client|no-evict client|pause client|unblock client|unpause
                cluster|digest cluster|raftaddress cluster|rebalance cluster|remove cluster|replicas
                cluster|slaves
                config|get config|resetstat config|rewrite config|set
                kv.compact|cancel kv.compact|start kv.compact|status
                role slowlog|get slowlog|len slowlog|reset
                """)
                .forEach(command -> command.with(Flag.ADMIN, Flag.DANGEROUS));
        named("flushall flushdb info keys sort sort_ro swapdb kv.delrange")
                .forEach(command -> command.with(Flag.DANGEROUS));
    }

    private void declareSubjects() {
        about("asking readonly readwrite wait command", Category.CONNECTION);
        named("command")
                .flatMap(command -> command.subcommands().stream())
                .forEach(command -> command.about(Category.CONNECTION));
        about("dbsize flushall flushdb swapdb", Category.KEYSPACE);
        about("sort sort_ro", Category.SET, Category.SORTEDSET, Category.LIST);
        about("function|flush", Category.SCRIPTING, Category.WRITE);
        about("function|help", Category.SCRIPTING);
        about("client object pubsub pubsub|help script xgroup xinfo");
    }

    /** By default, a read needs to read its keys, and any other command to read and write them. */
    private void declarePermissions() {
        needs(
                """
                exists touch type watch memory|usage object|encoding object|refcount
                hexists hlen hstrlen llen scard sismember strlen xlen zcard
                """,
                (_, _) -> Permission.ANY);
        needs(
                """
                del expire expireat persist pexpire pexpireat unlink
                append mset msetnx psetex setex setnx setrange
                hdel hmset hset hsetnx sadd srem
                linsert lpush lpushx lrem lset ltrim rpush rpushx
                zadd zrem zremrangebylex zremrangebyrank zremrangebyscore
                xack xadd xautoclaim xclaim xdel xsetid xtrim xgroup|create xgroup|createconsumer
                xgroup|delconsumer xgroup|destroy xgroup|setid
                kv.del kv.delrange kv.put
                """,
                (_, _) -> Permission.WRITE);
        needs("eval_ro evalsha_ro xreadgroup", (_, _) -> Permission.READ);
        needs("copy sort", firstAndOthers(Permission.READ, Permission.WRITE));
        needs(
                "blmove brpoplpush lmove rename renamenx rpoplpush smove",
                firstAndOthers(Permission.READ_WRITE, Permission.WRITE));
        needs(
                "sdiffstore sinterstore sunionstore zdiffstore zinterstore zrangestore zunionstore",
                firstAndOthers(Permission.WRITE, Permission.READ));
        needs("set", (request, _) -> hasGet(request) ? Permission.READ_WRITE : Permission.WRITE);
    }

    private static Permission.ByKey firstAndOthers(Permission first, Permission others) {
        return (_, index) -> index == 0 ? first : others;
    }

    private static boolean hasGet(byte[][] set) {
        for (int i = 3; i < set.length; i++) {
            if (Text.excerpt(set[i]).equalsIgnoreCase("GET")) {
                return true;
            }
        }
        return false;
    }

    private void about(String names, Category... subjects) {
        named(names).forEach(command -> command.about(subjects));
    }

    private void needs(String names, Permission.ByKey permissions) {
        named(names).forEach(command -> command.needs(permissions));
    }

    /** Skips what the table lacks, as a standalone server's does the subcommands of CLUSTER. */
    private Stream<Command> named(String names) {
        return CommandNames.split(names).flatMap(name -> Stream.ofNullable(commands.get(name)));
    }
}
