package io.cairn.cli.members;

import static io.cairn.cli.members.MemberOutput.json;
import static io.cairn.cli.members.MemberOutput.padded;

import io.cairn.cli.command.Peers;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.MemberPlan;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.client.admin.PlannedChange;

/** Changes one existing member. */
abstract class MemberChange extends MembershipChange {
    private final String verb;
    private final String done;

    /**
     * @param verb the name of the command, as in "remove"
     * @param done the words for the success message, such as "removed from" in "Member X removed from cluster Y"
     */
    MemberChange(String verb, String done) {
        this.verb = verb;
        this.done = done;
    }

    abstract PlannedChange planned(long id);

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
    final PlanOutput plan(CairnClient client) {
        long id = id(client);
        MemberPlan plan = client.members().plan(planned(id));
        return new PlanOutput(verb + " " + Peers.label(client, id), plan);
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
