package io.cairn.cli.members;

import io.cairn.cli.members.ClusterHealth.MemberHealth;
import io.cairn.cli.members.MembershipPlanner.Plan;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.MemberList;
import picocli.CommandLine.Command;

@Command(name = "remove", description = "Removes a member from the cluster")
final class MemberRemoveCommand extends MemberChange {
    MemberRemoveCommand() {
        super("removed from");
    }

    @Override
    Plan plan(MembershipPlanner planner, MemberHealth member) {
        return planner.remove(member);
    }

    @Override
    MemberList change(CairnClient client, long id) {
        return client.members().remove(id);
    }
}
