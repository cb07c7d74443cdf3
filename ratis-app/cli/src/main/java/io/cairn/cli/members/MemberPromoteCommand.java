package io.cairn.cli.members;

import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.MemberList;
import io.cairn.client.admin.PlannedChange;
import picocli.CommandLine.Command;

@Command(name = "promote", description = "Promotes a learner to a voter")
final class MemberPromoteCommand extends MemberChange {
    MemberPromoteCommand() {
        super("promote", "promoted in");
    }

    @Override
    PlannedChange planned(long id) {
        return PlannedChange.promote(id);
    }

    @Override
    MemberList change(CairnClient client, long id) {
        return client.members().promote(id);
    }
}
