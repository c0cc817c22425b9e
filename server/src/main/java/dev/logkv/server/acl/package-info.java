/** Users and their permissions, and the file that defines them. */
package dev.logkv.server.acl;
