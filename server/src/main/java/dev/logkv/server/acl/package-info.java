/**
 * Users and their permissions, and the file that defines them.
 *
 * <p>Users are immutable, and a change replaces all of them at once, so a check takes no lock and
 * never sees a partly loaded file. A check reads only a command's declaration: its name, its
 * categories and its {@link dev.logkv.server.command.Access}. A rule that names an unknown command
 * or category is an error, because a misspelled denial would otherwise grant the command.
 */
package dev.logkv.server.acl;
