package io.cairn.cli.members;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.common.ShellWord;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.Recovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "reset",
        description = {
            "Resets a stopped peer, so that it resynchronizes on startup",
            "",
            "Moves the files in the data directory aside without deleting them. The command fails unless"
                    + " the cluster at --endpoints has a quorum without this peer.",
            "",
            "Example:",
            "  cairn member reset data/n2"
        })
final class ResetCommand extends ClientCommand {
    @Parameters(paramLabel = "DATA-DIR", description = "data directory of the stopped peer")
    private Path directory = Path.of("");

    @Override
    protected int run(CairnClient client) throws IOException {
        MemberList members = confirmedByMajority(client);
        long clusterId = members.header().clusterId();
        Recovery.Reset reset = new Recovery(ToolListener.NONE).reset(directory, clusterId);
        String aside = reset.movedTo().toString();
        output(() -> new Json().put("moved_to", aside), () -> {
            console()
                    .line("moved the files to " + aside
                            + "; start the peer, and delete that directory once it is ready");
            console()
                    .line("start it with its name, its URLs and these flags for joining the cluster: "
                            + joinFlags(members, reset));
            console()
                    .line("if the peer was removed from the cluster, first run `cairn member add NAME"
                            + " --peer-urls=URL`, and use the initial cluster that it prints");
            if (reset.token().isEmpty()) {
                console()
                        .line("its files no longer record the cluster token: if the cluster was created with"
                                + " --initial-cluster-token, pass the same value");
            }
        });
        return ExitCode.OK;
    }

    /**
     * Returns the flags that a peer needs to join the cluster. Only the first startup needs them, so the operator may
     * have removed them from the peer's settings.
     */
    private static String joinFlags(MemberList members, Recovery.Reset reset) {
        String cluster = members.members().stream()
                .filter(member -> !member.name().isEmpty())
                .map(member -> member.name() + "=" + member.peerUrls().get(0))
                .collect(Collectors.joining(","));
        return "--initial-cluster-state=existing --initial-cluster=" + ShellWord.of(cluster)
                + reset.token()
                        .map(token -> " --initial-cluster-token=" + ShellWord.of(token))
                        .orElse("");
    }

    private static MemberList confirmedByMajority(CairnClient client) {
        try {
            return client.members().list();
        } catch (CairnException failure) {
            throw new CliException("nothing was changed, because no quorum is available without this peer ("
                    + failure.getMessage() + "). Check --endpoints and --user, and start the other members."
                    + " If there are none, or a majority is lost: cairn recover inspect --help");
        }
    }
}
