package io.cairn.cli.members;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.members.MembershipPlanner.Plan;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.tools.ToolException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the membership or, with {@code --plan}, only prints what the change would do. */
abstract class MembershipChange extends ClientCommand {
    @Option(
            names = "--plan",
            description = "dry run: print the steps and the quorum at each stage; exits with 1 if the change would"
                    + " be rejected")
    private boolean plan;

    @Parameters(
            paramLabel = "MEMBER",
            hideParamSyntax = true,
            arity = "0..*",
            description = "member name or, for an existing member, its ID")
    private List<String> args = new ArrayList<>();

    abstract Plan plan(CairnClient client);

    abstract void change(CairnClient client);

    @Override
    protected final int run(CairnClient client) {
        if (plan) {
            return show(plan(client));
        }
        try {
            change(client);
            return ExitCode.OK;
        } catch (CairnException rejected) {
            if (rejected.kind() != Kind.FAILED_PRECONDITION) {
                throw rejected;
            }
            console().error("Error: " + ToolException.describe(rejected));
            explain(client);
            return ExitCode.ERROR;
        }
    }

    private int show(Plan shown) {
        output(shown::json, () -> shown.print(console()));
        if (!shown.refusal().isEmpty()) {
            console().error("Error: the change would be rejected: " + shown.refusal());
            return ExitCode.ERROR;
        }
        return ExitCode.OK;
    }

    /** Prints why the change was rejected, because etcd's message gives no reason. */
    private void explain(CairnClient client) {
        try {
            String refusal = plan(client).refusal();
            if (!refusal.isEmpty()) {
                console().error(refusal);
            }
        } catch (CairnException | CliException unknown) {
            // The error has already been printed, so only the explanation is lost.
            return;
        }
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
}
