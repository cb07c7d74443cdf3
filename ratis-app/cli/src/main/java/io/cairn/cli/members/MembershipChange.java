package io.cairn.cli.members;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.common.PeerName;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the membership or, with {@code --plan}, only prints what the change would do. */
abstract class MembershipChange extends ClientCommand {
    @Option(
            names = "--plan",
            description = "dry run: validate the change on the leader, and print its steps and quorums. Exits with code"
                    + " 1 if the change would be rejected")
    private boolean plan;

    @Parameters(
            paramLabel = "MEMBER",
            hideParamSyntax = true,
            arity = "0..*",
            description = "name of the member. Except in 'member add', its ID is also accepted")
    private List<String> args = new ArrayList<>();

    abstract PlanOutput plan(CairnClient client);

    abstract void change(CairnClient client);

    @Override
    protected final int run(CairnClient client) {
        if (plan) {
            return show(plan(client));
        }
        change(client);
        return ExitCode.OK;
    }

    private int show(PlanOutput shown) {
        output(shown::json, () -> shown.print(console()));
        if (!shown.plan().isAllowed()) {
            console().error("Error: the change would be rejected: " + shown.rejection());
            return ExitCode.ERROR;
        }
        return ExitCode.OK;
    }

    final List<String> args() {
        return args;
    }

    final String onlyArg() {
        if (args.size() != 1) {
            throw badArguments("member ID is not provided");
        }
        return args.get(0);
    }

    /** Rejects a name that would add a member whose peer could never start. */
    static void requirePeerName(String name) {
        PeerName.problem(name).ifPresent(problem -> {
            throw badArguments(problem);
        });
    }
}
