package io.cairn.etcd.maintenance;

import io.cairn.etcd.rpc.Audit;
import io.cairn.etcd.rpc.Caller;
import io.cairn.etcd.rpc.ServiceContext;
import io.cairn.log.MemberControl;
import io.cairn.log.MemberControl.MemberChange;
import io.cairn.log.MemberControl.MemberProgress;
import io.cairn.statemachine.command.RequiredPermission;
import io.cairn.statemachine.store.View;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Restricts membership changes to administrators while authentication is on. The permission is not checked at apply time, so
 * it is checked against a linearizable view: local state may lack recent user changes.
 */
public final class AuthorizedMembers implements MemberControl {
    private final MemberControl members;
    private final ServiceContext context;

    public AuthorizedMembers(ServiceContext context, MemberControl members) {
        this.members = members;
        this.context = context;
    }

    /** Call from a gRPC handler: uses the current caller. */
    @Override
    public CompletableFuture<View> change(MemberChange change) {
        Caller caller = Caller.ofCall();
        Audit audit = Audit.ofCall();
        return context.replies()
                .query(context.reads().linearizable(), view -> {
                    caller.check(view, RequiredPermission.ADMIN);
                    return change;
                })
                .thenCompose(members::change)
                .whenComplete((view, failure) -> {
                    if (failure == null) {
                        audit.changed("member " + Long.toHexString(change.id()) + ": " + change);
                    }
                });
    }

    @Override
    public List<MemberProgress> progress() {
        return members.progress();
    }
}
