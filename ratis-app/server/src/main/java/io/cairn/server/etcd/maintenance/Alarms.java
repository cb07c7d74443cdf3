package io.cairn.server.etcd.maintenance;

import io.cairn.api.etcd.AlarmMember;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmResponse;
import io.cairn.api.etcd.AlarmType;
import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.Outcome;
import io.grpc.stub.StreamObserver;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The alarms of etcd's Maintenance service. */
record Alarms(ServiceContext context) {

    /** Raising or clearing NONE or an unknown alarm type is a no-op, as in etcd. */
    void handle(AlarmRequest request, StreamObserver<AlarmResponse> call) {
        Alarm.Type type = type(request.getAlarm());
        boolean sets = request.getAction() == AlarmRequest.AlarmAction.ACTIVATE
                || request.getAction() == AlarmRequest.AlarmAction.DEACTIVATE;
        Caller caller = Caller.ofCall();
        if (sets && type != null) {
            boolean active = request.getAction() == AlarmRequest.AlarmAction.ACTIVATE;
            SetAlarm command = new SetAlarm(new Alarm(request.getMemberID(), type, false), active);
            Audit audit = Audit.ofCall();
            context.replies().write(caller.propose(context.proposals(), command), call, outcome -> {
                audit.changed(command);
                return response(outcome.revision(), ((Outcome.Alarms) outcome).alarms());
            });
        } else {
            boolean all = request.getAlarm() == AlarmType.NONE && !sets;
            RequiredPermission permission = request.getAction() == AlarmRequest.AlarmAction.GET
                    ? RequiredPermission.USER
                    : RequiredPermission.ADMIN;
            context.linearizable(call, view -> {
                caller.check(view, permission);
                return response(
                        view.revision(),
                        view.alarms().stream()
                                .filter(a -> all || a.type() == type)
                                .toList());
            });
        }
    }

    private AlarmResponse response(long revision, List<Alarm> alarms) {
        AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(context.header(revision));
        alarms.forEach(a -> response.addAlarms(
                AlarmMember.newBuilder().setMemberID(a.member()).setAlarm(type(a.type()))));
        return response.build();
    }

    /** Returns the alarm as listed among the errors in etcd's status response. */
    static String text(Alarm alarm) {
        return "memberID:" + Long.toUnsignedString(alarm.member()) + " alarm:" + alarm.type();
    }

    private static AlarmType type(Alarm.Type type) {
        return switch (type) {
            case NOSPACE -> AlarmType.NOSPACE;
            case CORRUPT -> AlarmType.CORRUPT;
        };
    }

    private static Alarm.@Nullable Type type(AlarmType type) {
        return switch (type) {
            case NOSPACE -> Alarm.Type.NOSPACE;
            case CORRUPT -> Alarm.Type.CORRUPT;
            case NONE, UNRECOGNIZED -> null;
        };
    }
}
