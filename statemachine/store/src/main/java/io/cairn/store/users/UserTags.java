package io.cairn.store.users;

import io.cairn.store.command.Tag;
import io.cairn.store.command.Tags;

/** The tags of the commands for users and roles. Never reuse a number. */
public final class UserTags {
    public static final Tags ALL = new Tags();

    static final Tag ADD_USER = ALL.add(20, AddUser::read);
    static final Tag DELETE_USER = ALL.add(21, DeleteUser::read);
    static final Tag CHANGE_PASSWORD = ALL.add(22, ChangePassword::read);
    static final Tag GRANT_ROLE = ALL.add(23, GrantRole::read);
    static final Tag REVOKE_ROLE = ALL.add(24, RevokeRole::read);
    static final Tag ADD_ROLE = ALL.add(25, AddRole::read);
    static final Tag DELETE_ROLE = ALL.add(26, DeleteRole::read);
    static final Tag GRANT_PERMISSION = ALL.add(27, GrantPermission::read);
    static final Tag REVOKE_PERMISSION = ALL.add(28, RevokePermission::read);
    static final Tag ENABLE_AUTH = ALL.add(40, EnableAuth::read);
    static final Tag DISABLE_AUTH = ALL.add(41, in -> new DisableAuth());

    private UserTags() {}
}
