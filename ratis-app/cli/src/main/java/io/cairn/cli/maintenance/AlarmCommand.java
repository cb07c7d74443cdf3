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
        description = "Alarm related commands",
        subcommands = {AlarmCommand.ListAlarms.class, AlarmCommand.Disarm.class})
public final class AlarmCommand extends CommandGroup {
    /** What the CORRUPT alarm means, whether the running checksum or a full check raised it. */
    public static final String CORRUPT_PROBLEM =
            "members had different data and no majority agreed, so writes are refused and nothing was deleted";

    /** The advice for the CORRUPT alarm. scripts/dev/test/outage.sh follows these steps. */
    public static final String CORRUPT_ADVICE =
            "start every member and run `cairn check`: if all agree, the alarm clears. If it confirms a majority with"
                    + " the right data, `cairn alarm disarm` and another `cairn check` repair the others. Otherwise run"
                    + " `cairn backup save --endpoints=MEMBER DIR` for the member with the right data, and restore all"
                    + " members from that";

    /** Base of both subcommands, which differ only in their request. */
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
                console().error("CORRUPT: `cairn doctor` says what to do");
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
