package io.cairn.cli.maintenance;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Maintenance.AlarmList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "alarm",
        description = "Lists and disarms alarms",
        subcommands = {AlarmCommand.ListAlarms.class, AlarmCommand.Disarm.class})
public final class AlarmCommand extends CommandGroup {
    /**
     * Explains the CORRUPT alarm. The cluster raises it when the members' running checksums or their hashes in a full
     * check differ.
     */
    public static final String CORRUPT_PROBLEM =
            "the members' data has diverged and no majority agreed on it. Writes are rejected, and no"
                    + " data was deleted";

    /** The advice for the CORRUPT alarm. CorruptionAdviceIT follows these steps. */
    public static final String CORRUPT_ADVICE =
            "start all members and run `cairn check`. If all members agree, the alarm clears"
                    + " automatically. If the check confirms a majority that has the correct data, run `cairn alarm"
                    + " disarm` and then `cairn check` again to repair the other members. Otherwise, back up the"
                    + " member that has the correct data with `cairn backup save --endpoints=MEMBER DIR`, and"
                    + " restore all members from that backup";

    /** The base class of both subcommands, which differ only in their request. */
    abstract static class Alarms extends ClientCommand {
        abstract AlarmList request(CairnClient client);

        @Override
        protected final int run(CairnClient client) {
            AlarmList response = request(client);
            if (wantsJson()) {
                List<Json> alarms = response.alarms().stream()
                        .map(a -> new Json().putId("memberID", a.memberId()).put("alarm", a.type()))
                        .toList();
                print(KvJson.withHeader(response.header()).putUnlessEmpty("alarms", alarms));
            } else {
                response.alarms()
                        .forEach(a -> console()
                                .line("memberID:" + Long.toUnsignedString(a.memberId()) + " alarm:" + a.type() + " "));
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "list", description = "Lists all alarms")
    static final class ListAlarms extends Alarms {
        @Override
        AlarmList request(CairnClient client) {
            AlarmList active = client.maintenance().alarms();
            if (active.alarms().stream().anyMatch(alarm -> alarm.type().equals("CORRUPT"))) {
                console().error("CORRUPT: run `cairn doctor` for the recovery steps");
            }
            return active;
        }
    }

    @Command(name = "disarm", description = "Disarms all alarms")
    static final class Disarm extends Alarms {
        @Override
        AlarmList request(CairnClient client) {
            return client.maintenance().disarm();
        }
    }
}
