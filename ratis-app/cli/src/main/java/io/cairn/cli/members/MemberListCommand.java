package io.cairn.cli.members;

import static io.cairn.cli.members.MemberOutput.json;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.admin.Members.Member;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.common.GoDuration;
import picocli.CommandLine.Command;

@Command(name = "list", description = "Lists all members in the cluster")
final class MemberListCommand extends ClientCommand {
    @Override
    protected int run(CairnClient client) {
        try {
            show(client.members().list());
            return ExitCode.OK;
        } catch (CairnException failure) {
            if (failure.kind() != Kind.TIMEOUT
                    && failure.kind() != Kind.NO_LEADER
                    && failure.kind() != Kind.UNAVAILABLE) {
                throw failure;
            }
            show(Peers.lastKnownMembers(client).orElseThrow(() -> failure));
            throw new CliException("no majority confirmed this list, so it may be out of date; see cairn doctor");
        }
    }

    private void show(MemberList list) {
        if (wantsJson()) {
            print(json(list));
        } else {
            Table table = new Table("id", "status", "name", "peer addrs", "client addrs", "is learner");
            list.members().forEach(member -> addRow(table, member));
            print(table);
        }
    }

    private static void addRow(Table table, Member member) {
        table.row(
                Long.toHexString(member.id()),
                status(member),
                member.label(),
                String.join(",", member.peerUrls()),
                String.join(",", member.clientUrls()),
                member.learner());
    }

    /** Returns the status column, which matches etcdctl's unless the member is a spare or under maintenance. */
    private static String status(Member member) {
        return (member.name().isEmpty() ? "unstarted" : "started")
                + (member.spareAfter().isZero() ? "" : " (spare after " + GoDuration.format(member.spareAfter()) + ")")
                + (member.maintenance() ? " (maintenance)" : "");
    }
}
