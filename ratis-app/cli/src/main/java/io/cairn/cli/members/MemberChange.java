package io.cairn.cli.members;

import static io.cairn.cli.members.MemberOutput.json;
import static io.cairn.cli.members.MemberOutput.padded;

import io.cairn.cli.command.Peers;
import io.cairn.cli.members.ClusterHealth.MemberHealth;
import io.cairn.cli.members.MembershipPlanner.Plan;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.MemberList;

/** Changes one existing member. */
abstract class MemberChange extends MembershipChange {
    private final String done;

    /** @param done what has happened to the member, as in "removed from" the cluster */
    MemberChange(String done) {
        this.done = done;
    }

    abstract Plan plan(MembershipPlanner planner, MemberHealth member);

    abstract MemberList change(CairnClient client, long id);

    /** Returns the member's ID. Subclasses add the argument checks that etcdctl makes after finding the member. */
    long id(CairnClient client) {
        return Peers.etcdctlMemberId(client, onlyArg());
    }

    @Override
    protected final void check() {
        onlyArg();
    }

    @Override
    final Plan plan(CairnClient client) {
        long id = id(client);
        ClusterHealth health = ClusterHealth.of(client);
        return plan(new MembershipPlanner(health), health.member(id));
    }

    @Override
    final void change(CairnClient client) {
        long id = id(client);
        MemberList list = change(client, id);
        output(
                json(list),
                "Member " + padded(id) + " " + done + " cluster "
                        + padded(list.header().clusterId()));
    }
}
