package io.cairn.cli.maintenance;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.FullCheck;
import io.cairn.client.admin.FullCheck.MemberResult;
import io.cairn.client.admin.FullCheck.Result;
import io.cairn.common.ByteSize;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

@Command(
        name = "check",
        description = {
            "Checks the data of all members for corruption",
            "",
            "Every member reads and hashes all of its data, and the hashes are compared. The check runs"
                    + " at a limited rate while clients keep writing, and it continues if you interrupt this"
                    + " command. A member that is corrupt or has diverged from the majority repairs itself"
                    + " automatically.",
            "",
            "Exit codes:",
            "   0  all members agree",
            "  20  a member is corrupt or has diverged",
            "  21  a member did not take part"
        })
public final class CheckCommand extends ClientCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    /**
     * How long to wait while no status of the check is available. It is longer than a peer takes to repair itself,
     * because the check may trigger a repair on the only peer that this command can reach.
     */
    private static final Duration STATUS_TIMEOUT = Duration.ofMinutes(1);

    private final Clock clock = Clock.SYSTEM;

    @Override
    protected int run(CairnClient client) throws InterruptedException {
        FullCheck check = await(client, client.maintenance().beginCheck());
        List<MemberResult> members = sorted(check);
        Table table = new Table("name", "result", "hash", "note");
        members.forEach(member -> table.row(name(member), result(member), hash(member), member.note()));
        Json json = new Json().put("index", check.index()).put("complete", check.complete());
        output(json.put("members", members.stream().map(CheckCommand::json).toList()), table);
        return conclude(check);
    }

    /** Waits for the check to end. If a later check supersedes it, waits for the later check instead. */
    private FullCheck await(CairnClient client, long index) throws InterruptedException {
        long lastStatusAt = clock.nanoTime();
        LogInterval progressInterval = new LogInterval(clock, PROGRESS_INTERVAL, PROGRESS_INTERVAL);
        String lastProblem = "the peer has not applied the entry that started the check";
        while (clock.nanoTime() - lastStatusAt < STATUS_TIMEOUT.toNanos()) {
            try {
                FullCheck check = client.maintenance().describeCheck();
                if (check.index() >= index) {
                    lastStatusAt = clock.nanoTime();
                    if (check.ended()) {
                        return check;
                    }
                    if (progressInterval.tryAcquire()) {
                        console().error(progress(check));
                    }
                }
            } catch (CairnException e) {
                lastProblem = String.valueOf(e.getMessage());
            }
            clock.sleep(POLL_INTERVAL);
        }
        throw new CliException("cannot get the status of the check, which continues in the background: " + lastProblem);
    }

    private static String progress(FullCheck check) {
        return sorted(check).stream()
                .map(member -> name(member) + ": "
                        + switch (member.result()) {
                            case WORKING -> member.note() + ", " + ByteSize.format(member.readBytes()) + " so far";
                            case ABSENT -> member.note();
                            default -> "waiting for the others";
                        })
                .collect(Collectors.joining("; "));
    }

    private int conclude(FullCheck check) {
        if (check.complete()) {
            return ExitCode.OK;
        }
        if (has(check, Result.DISPUTED)) {
            console().error("Error: " + AlarmCommand.CORRUPT_PROBLEM + ". To recover, " + AlarmCommand.CORRUPT_ADVICE);
            return ExitCode.CORRUPTION_FOUND;
        }
        if (has(check, Result.DAMAGED) || has(check, Result.OUTVOTED)) {
            console()
                    .error(
                            check.members().size() == 1
                                    ? "Error: the only member has corrupt data, and there is no other member"
                                            + " to repair it from. Restore a backup"
                                    : "Error: a member has corrupt or diverged data. It repairs itself"
                                            + " automatically, unless its note or its log reports otherwise. Run the"
                                            + " check again after the repair");
            return ExitCode.CORRUPTION_FOUND;
        }
        console().error("Error: the check is incomplete, because not every member took part");
        return ExitCode.CHECK_INCOMPLETE;
    }

    private static boolean has(FullCheck check, Result result) {
        return check.members().stream().anyMatch(member -> member.result() == result);
    }

    private static List<MemberResult> sorted(FullCheck check) {
        return check.members().stream()
                .sorted(Comparator.comparing(CheckCommand::name))
                .toList();
    }

    private static String name(MemberResult member) {
        return member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
    }

    private static String result(MemberResult member) {
        return member.result().name().toLowerCase(Locale.ROOT);
    }

    private static String hash(MemberResult member) {
        return member.hash().isEmpty()
                ? ""
                : HexFormat.of().toHexDigits(member.hash().getAsInt());
    }

    private static Json json(MemberResult member) {
        return new Json()
                .put("name", member.name())
                .putId("id", member.id())
                .put("result", result(member))
                .putUnlessEmpty("hash", hash(member))
                .putUnlessEmpty("note", member.note());
    }
}
