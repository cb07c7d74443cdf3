package io.cairn.cli.members;

import io.cairn.cli.members.ClusterHealth.MemberHealth;
import io.cairn.cli.members.MembershipPlanner.Plan;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.MemberList;
import picocli.CommandLine.Command;

@Command(name = "promote", description = "Promotes a non-voting member in the cluster")
final class MemberPromoteCommand extends MemberChange {
    MemberPromoteCommand() {
        super("promoted in");
    }

    @Override
    Plan plan(MembershipPlanner planner, MemberHealth member) {
        return planner.promote(member);
    }

    @Override
    MemberList change(CairnClient client, long id) {
        return client.members().promote(id);
    }
}
