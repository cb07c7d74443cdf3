/** etcd's users, roles and permissions. */
@NullMarked
package io.cairn.store.auth;

import org.jspecify.annotations.NullMarked;
