package io.cairn.cli.machine;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.MachineStatus;
import io.cairn.client.admin.MachineStatus.Member;
import io.cairn.client.admin.MachineStatus.Suspension;
import io.cairn.common.ByteSize;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        description = {
            "Shows the status of the state machine",
            "",
            "Lists the active code, the previously deployed code and any problems. Exits with code 1"
                    + " unless the state machine is running."
        })
final class MachineStatusCommand extends ClientCommand {
    /** The length of an abbreviated checksum, which matches the length in the peers' messages. */
    private static final int CHECKSUM_DIGITS = 12;

    private static final String UNCONFIRMED =
            "No majority has confirmed that this peer is up to date, so this may be stale; see cairn doctor";

    /**
     * Returns the exit code for a command that has printed the state machine's data. A peer serves that data even
     * without a quorum, so this method warns and returns an error if the data may be stale.
     */
    static int confirm(CairnClient client, Console console) {
        if (client.machineAdmin().status().confirmed()) {
            return ExitCode.OK;
        }
        console.error(UNCONFIRMED);
        return ExitCode.ERROR;
    }

    static String abbreviate(String checksum) {
        return checksum.substring(0, Math.min(checksum.length(), CHECKSUM_DIGITS));
    }

    static String advice(MachineStatus status, Suspension suspension) {
        if (!suspension.chosenCopy().isEmpty()) {
            return "The members are fetching the chosen copy, one at a time.";
        }
        if (!suspension.diverged()) {
            return "Deploy a fix (cairn machine reload, or activate), or continue with the same code: cairn"
                    + " machine resume";
        }
        boolean deployed = status.code().stream().anyMatch(code -> code.index() > suspension.index());
        return (deployed ? "" : "Deploy a fix (cairn machine reload, or activate). ")
                + "Compare the copies (cairn machine keys --endpoints=...), and continue from one: cairn machine"
                + " resume --from MEMBER";
    }

    @Override
    protected int run(CairnClient client) {
        MachineStatus status = client.machineAdmin().status();
        output(() -> json(status), () -> print(status));
        return state(status).equals("running") ? ExitCode.OK : ExitCode.ERROR;
    }

    private static String state(MachineStatus status) {
        if (status.members().stream().anyMatch(member -> !member.stall().isEmpty())) {
            return "stalled";
        }
        if (!status.inactive().isEmpty()) {
            return "inactive";
        }
        return status.suspension().isPresent() ? "suspended" : status.confirmed() ? "running" : "unconfirmed";
    }

    private void print(MachineStatus status) {
        if (!status.name().isEmpty()) {
            console()
                    .line(status.name() + " version " + status.version() + " is " + state(status) + "; keys: "
                            + status.keys() + ", timers: " + status.timers());
        }
        problems(status).forEach(line -> console().line(Printable.withSpaces(line.getBytes(StandardCharsets.UTF_8))));
        if (!status.code().isEmpty()) {
            Table code = new Table("code", "version", "size", "activated", "index", "state");
            status.code()
                    .forEach(one -> code.row(
                            abbreviate(one.checksum()),
                            one.version(),
                            ByteSize.format(one.bytes()),
                            one.activated().truncatedTo(ChronoUnit.SECONDS),
                            one.index(),
                            one.active() ? "active" : ""));
            console().line("");
            printColumns(code);
        }
        boolean diverged = status.suspension().filter(Suspension::diverged).isPresent();
        Table members = new Table("member", "file", "copy");
        status.members().forEach(member -> members.row(member.name(), file(member), member.copy()));
        console().line("");
        printColumns(diverged ? members : members.only(List.of("member", "file")));
    }

    private static String file(Member member) {
        if (!member.responds()) {
            return "does not respond";
        }
        return member.file().isEmpty() ? "none" : abbreviate(member.file());
    }

    private static List<String> problems(MachineStatus status) {
        List<String> lines = new ArrayList<>();
        if (state(status).equals("unconfirmed")) {
            lines.add(UNCONFIRMED);
        }
        if (!status.inactive().isEmpty()) {
            lines.add(status.inactive());
        }
        status.suspension().ifPresent(suspension -> {
            lines.add("Suspended since " + suspension.since().truncatedTo(ChronoUnit.SECONDS) + ": "
                    + suspension.reason());
            if (!suspension.fenced().isEmpty()) {
                lines.add("Keys and logs that are currently unavailable: " + String.join(" ", suspension.fenced()));
            }
            lines.add(advice(status, suspension));
        });
        lines.addAll(stalls(status.members()));
        status.members().stream()
                .map(Member::difference)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .ifPresent(entry -> lines.add("Not deterministic: the members had different results for " + entry
                        + ". Look for a mutable field, a clock, random numbers, or the order of a hash table."));
        status.droppedTimer()
                .ifPresent(timer -> lines.add("Failed timer calls since the cluster was created: " + timer.count()
                        + ". The last was '" + timer.id() + "' at "
                        + timer.time().truncatedTo(ChronoUnit.SECONDS) + ": " + timer.failure()));
        if (status.failedTimers() > 0) {
            lines.add("Failed timers that wait for a retry: " + status.failedTimers()
                    + ". They run again when other code is activated, or after: cairn machine retry-timers");
        }
        return lines;
    }

    private static List<String> stalls(List<Member> members) {
        List<String> lines = new ArrayList<>();
        members.stream()
                .filter(member -> !member.stall().isEmpty())
                .forEach(member -> lines.add(member.name() + " applies nothing: " + member.stall()));
        String down = members.stream()
                .filter(member -> !member.responds())
                .map(Member::name)
                .collect(Collectors.joining(", "));
        if (!lines.isEmpty() && !down.isEmpty()) {
            lines.add("The members wait for " + down
                    + ", which may have applied that entry. Start it, or continue without it: cairn machine skip");
        }
        return lines;
    }

    private static Json json(MachineStatus status) {
        Json json = new Json()
                .put("name", status.name())
                .put("version", status.version())
                .put("state", state(status))
                .putUnlessEmpty("inactive", status.inactive())
                .put("keys", status.keys())
                .put("timers", status.timers())
                .put("failed_timers", status.failedTimers())
                .put(
                        "code",
                        status.code().stream().map(MachineStatusCommand::json).toList())
                .put(
                        "members",
                        status.members().stream()
                                .map(MachineStatusCommand::json)
                                .toList());
        status.suspension().ifPresent(suspension -> json.put("suspension", json(suspension)));
        status.droppedTimer()
                .ifPresent(timer -> json.put(
                        "dropped_timer",
                        new Json()
                                .putBytes("id", timer.id().unsafeArray())
                                .put("time", timer.time())
                                .put("failure", timer.failure())
                                .put("count", timer.count())));
        return json;
    }

    private static Json json(MachineStatus.Code code) {
        return new Json()
                .put("checksum", code.checksum())
                .put("version", code.version())
                .put("bytes", code.bytes())
                .put("index", code.index())
                .put("activated", code.activated())
                .put("active", code.active());
    }

    private static Json json(Member member) {
        return new Json()
                .putId("id", member.id())
                .put("name", member.name())
                .put("responds", member.responds())
                .putUnlessEmpty("file", member.file())
                .putUnlessEmpty("copy", member.copy())
                .putUnlessEmpty("stall", member.stall())
                .putUnlessEmpty("difference", member.difference());
    }

    private static Json json(Suspension suspension) {
        return new Json()
                .put("index", suspension.index())
                .put("since", suspension.since())
                .put("reason", suspension.reason())
                .put("diverged", suspension.diverged())
                .put("fenced", suspension.fenced())
                .putUnlessEmpty("chosen_copy", suspension.chosenCopy());
    }
}
