package io.cairn.server.etcd.auth;

import static io.cairn.server.rpc.WireBytes.fromWire;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AuthDisableRequest;
import io.cairn.api.etcd.AuthDisableResponse;
import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthEnableResponse;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleAddResponse;
import io.cairn.api.etcd.AuthRoleDeleteRequest;
import io.cairn.api.etcd.AuthRoleDeleteResponse;
import io.cairn.api.etcd.AuthRoleGetRequest;
import io.cairn.api.etcd.AuthRoleGetResponse;
import io.cairn.api.etcd.AuthRoleGrantPermissionRequest;
import io.cairn.api.etcd.AuthRoleGrantPermissionResponse;
import io.cairn.api.etcd.AuthRoleListRequest;
import io.cairn.api.etcd.AuthRoleListResponse;
import io.cairn.api.etcd.AuthRoleRevokePermissionRequest;
import io.cairn.api.etcd.AuthRoleRevokePermissionResponse;
import io.cairn.api.etcd.AuthStatusRequest;
import io.cairn.api.etcd.AuthStatusResponse;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserAddResponse;
import io.cairn.api.etcd.AuthUserChangePasswordRequest;
import io.cairn.api.etcd.AuthUserChangePasswordResponse;
import io.cairn.api.etcd.AuthUserDeleteRequest;
import io.cairn.api.etcd.AuthUserDeleteResponse;
import io.cairn.api.etcd.AuthUserGetRequest;
import io.cairn.api.etcd.AuthUserGetResponse;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.AuthUserGrantRoleResponse;
import io.cairn.api.etcd.AuthUserListRequest;
import io.cairn.api.etcd.AuthUserListResponse;
import io.cairn.api.etcd.AuthUserRevokeRoleRequest;
import io.cairn.api.etcd.AuthUserRevokeRoleResponse;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.AuthenticateResponse;
import io.cairn.common.Bytes;
import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.command.Command;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AddRole;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.ChangePassword;
import io.cairn.store.users.DeleteRole;
import io.cairn.store.users.DeleteUser;
import io.cairn.store.users.DisableAuth;
import io.cairn.store.users.EnableAuth;
import io.cairn.store.users.GrantPermission;
import io.cairn.store.users.GrantRole;
import io.cairn.store.users.RevokePermission;
import io.cairn.store.users.RevokeRole;
import io.grpc.stub.StreamObserver;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** etcd's Auth service. Handlers run on event loops and never block. */
public final class AuthService extends AuthGrpc.AuthImplBase {
    private static final int TOKEN_KEY_BYTES = 32;

    private final ServiceContext context;
    private final Passwords passwords;
    private final PasswordLogin logins;
    private final SecureRandom random = new SecureRandom();
    private final Replies replies;

    public AuthService(ServiceContext context, Passwords passwords, Tokens tokens) {
        this.context = context;
        this.passwords = passwords;
        this.logins = new PasswordLogin(context, passwords, tokens, new UnconfirmedTokens());
        this.replies = context.replies();
    }

    @Override
    public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> call) {
        byte[] key = new byte[TOKEN_KEY_BYTES];
        random.nextBytes(key);
        write(new EnableAuth(new TokenKey(Bytes.unsafeWrap(key))), call, AuthEnableResponse.getDefaultInstance());
    }

    @Override
    public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> call) {
        write(new DisableAuth(), call, AuthDisableResponse.getDefaultInstance());
    }

    @Override
    public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> call) {
        context.linearizable(
                call,
                view -> AuthStatusResponse.newBuilder()
                        .setHeader(context.header(view.revision()))
                        .setEnabled(view.auth().tokenKey() != null)
                        .setAuthRevision(view.auth().revision())
                        .build());
    }

    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
        Audit audit = Audit.ofCall();
        CompletableFuture<PasswordLogin.Granted> login = logins.authenticate(
                        Caller.ofCall().requester(), request.getName(), request.getPassword())
                .whenComplete((granted, failure) -> {
                    if (PasswordLogin.isRejection(failure)) {
                        audit.rejectedLogin(request.getName());
                    }
                });
        replies.later(
                login,
                call,
                granted -> AuthenticateResponse.newBuilder()
                        .setHeader(context.header(granted.revision()))
                        .setToken(granted.token())
                        .build());
    }

    @Override
    public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> call) {
        AuthUserAddResponse response = AuthUserAddResponse.getDefaultInstance();
        boolean noPassword = request.getOptions().getNoPassword();
        if (context.rejectIfInvalid(call, AuthValidation.checkUser(request.getName()), request)) {
            return;
        }
        if (noPassword) {
            write(new AddUser(request.getName(), true, PasswordHash.NONE), call, response);
        } else {
            hashed(request.getPassword(), hash -> new AddUser(request.getName(), false, hash), call, response);
        }
    }

    @Override
    public void userChangePassword(
            AuthUserChangePasswordRequest request, StreamObserver<AuthUserChangePasswordResponse> call) {
        if (context.rejectIfInvalid(call, null, request)) {
            return;
        }
        AuthUserChangePasswordResponse response = AuthUserChangePasswordResponse.getDefaultInstance();
        if (request.getPassword().isEmpty()) {
            // As in etcd, an empty password means that this user can no longer log in.
            write(new ChangePassword(request.getName(), PasswordHash.NONE), call, response);
        } else {
            hashed(request.getPassword(), hash -> new ChangePassword(request.getName(), hash), call, response);
        }
    }

    @Override
    public void userDelete(AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> call) {
        writeIfFits(request, new DeleteUser(request.getName()), call, AuthUserDeleteResponse.getDefaultInstance());
    }

    @Override
    public void userGrantRole(AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> call) {
        writeIfFits(
                request,
                new GrantRole(request.getUser(), request.getRole()),
                call,
                AuthUserGrantRoleResponse.getDefaultInstance());
    }

    @Override
    public void userRevokeRole(AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> call) {
        writeIfFits(
                request,
                new RevokeRole(request.getName(), request.getRole()),
                call,
                AuthUserRevokeRoleResponse.getDefaultInstance());
    }

    @Override
    public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> call) {
        Caller caller = Caller.ofCall();
        context.linearizable(call, view -> {
            boolean own = caller.isUser(request.getName());
            caller.check(view, own ? RequiredPermission.USER : RequiredPermission.ADMIN);
            List<String> roles = view.auth().rolesOf(request.getName());
            if (roles == null) {
                throw ApiError.USER_NOT_FOUND.exception();
            }
            return AuthUserGetResponse.newBuilder()
                    .setHeader(context.header(view.revision()))
                    .addAllRoles(roles)
                    .build();
        });
    }

    @Override
    public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> call) {
        context.linearizable(
                call,
                view -> AuthUserListResponse.newBuilder()
                        .setHeader(context.header(view.revision()))
                        .addAllUsers(view.auth().users())
                        .build());
    }

    @Override
    public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> call) {
        if (!context.rejectIfInvalid(call, AuthValidation.checkRole(request.getName()), request)) {
            write(new AddRole(request.getName()), call, AuthRoleAddResponse.getDefaultInstance());
        }
    }

    @Override
    public void roleDelete(AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> call) {
        writeIfFits(request, new DeleteRole(request.getRole()), call, AuthRoleDeleteResponse.getDefaultInstance());
    }

    @Override
    public void roleGrantPermission(
            AuthRoleGrantPermissionRequest request, StreamObserver<AuthRoleGrantPermissionResponse> call) {
        if (!context.rejectIfInvalid(call, AuthValidation.check(request), request)) {
            write(
                    new GrantPermission(request.getName(), AuthRoles.fromWirePermission(request.getPerm())),
                    call,
                    AuthRoleGrantPermissionResponse.getDefaultInstance());
        }
    }

    @Override
    public void roleRevokePermission(
            AuthRoleRevokePermissionRequest request, StreamObserver<AuthRoleRevokePermissionResponse> call) {
        writeIfFits(
                request,
                new RevokePermission(request.getRole(), fromWire(request.getKey()), fromWire(request.getRangeEnd())),
                call,
                AuthRoleRevokePermissionResponse.getDefaultInstance());
    }

    @Override
    public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> call) {
        Caller caller = Caller.ofCall();
        context.linearizable(call, view -> {
            boolean own = caller.hasRole(view, request.getRole());
            caller.check(view, own ? RequiredPermission.USER : RequiredPermission.ADMIN);
            AuthRoleGetResponse.Builder response =
                    AuthRoleGetResponse.newBuilder().setHeader(context.header(view.revision()));
            AuthRoles.addPermissions(response, view.auth(), request.getRole());
            return response.build();
        });
    }

    @Override
    public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> call) {
        context.linearizable(
                call,
                view -> AuthRoleListResponse.newBuilder()
                        .setHeader(context.header(view.revision()))
                        .addAllRoles(view.auth().roles())
                        .build());
    }

    private <R extends Message> void writeIfFits(Message request, Command command, StreamObserver<R> call, R response) {
        if (!context.rejectIfInvalid(call, null, request)) {
            write(command, call, response);
        }
    }

    private <R extends Message> void write(Command command, StreamObserver<R> call, R response) {
        write(CompletableFuture.completedFuture(command), call, response);
    }

    private <R extends Message> void hashed(
            String password, Function<PasswordHash, Command> command, StreamObserver<R> call, R response) {
        write(passwords.hash(Caller.ofCall().requester(), password).thenApply(command), call, response);
    }

    private <R extends Message> void write(CompletableFuture<Command> pending, StreamObserver<R> call, R response) {
        Caller caller = Caller.ofCall();
        Audit audit = Audit.ofCall();
        CompletableFuture<Outcome> outcome =
                pending.thenCompose(command -> caller.propose(context.proposals(), command));
        replies.write(outcome, call, done -> {
            audit.changed(pending.join());
            return withHeader(response, done.revision());
        });
    }

    /** Returns the response with its header set. The response to an auth change has no other fields. */
    @SuppressWarnings("unchecked") // A message's builder builds messages of the same type.
    private <R extends Message> R withHeader(R empty, long revision) {
        FieldDescriptor header = empty.getDescriptorForType().findFieldByName("header");
        return (R) empty.toBuilder().setField(header, context.header(revision)).build();
    }
}
