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
            return client.maintenance().alarms();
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
