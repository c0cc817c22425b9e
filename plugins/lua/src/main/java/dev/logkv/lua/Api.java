package dev.logkv.lua;

import java.lang.foreign.MemorySegment;

/** The functions and constants of Lua's C API, as in {@code lua.h} and {@code lauxlib.h}. */
final class Api {
    static final int REGISTRY = -10_000;
    static final int GLOBALS = -10_002;
    static final int ALL_RESULTS = -1;

    static final int OK = 0;
    static final int YIELDED = 1;
    static final int RUNTIME_ERROR = 2;

    static final int ON_CALL = 1;
    static final int ON_RETURN = 2;
    static final int ON_COUNT = 8;

    static final int GC_COLLECT = 2;
    static final int GC_KILOBYTES = 3;
    static final int GC_REMAINDER = 4;
    static final int GC_STEP = 5;

    static final MemorySegment CHECKSTACK = Native.lua("lua_checkstack");
    static final MemorySegment CLOSE = Native.lua("lua_close");
    static final MemorySegment CREATETABLE = Native.lua("lua_createtable");
    static final MemorySegment ENABLEREADONLYTABLE = Native.lua("lua_enablereadonlytable");
    static final MemorySegment ERROR = Native.lua("lua_error");
    static final MemorySegment GC = Native.lua("lua_gc");
    static final MemorySegment GETALLOCF = Native.lua("lua_getallocf");
    static final MemorySegment GETHOOKMASK = Native.lua("lua_gethookmask");
    static final MemorySegment GETINFO = Native.lua("lua_getinfo");
    static final MemorySegment GETMETATABLE = Native.lua("lua_getmetatable");
    static final MemorySegment GETSTACK = Native.lua("lua_getstack");
    static final MemorySegment GETTOP = Native.lua("lua_gettop");
    static final MemorySegment GETUPVALUE = Native.lua("lua_getupvalue");
    static final MemorySegment INSERT = Native.lua("lua_insert");
    static final MemorySegment ISCFUNCTION = Native.lua("lua_iscfunction");
    static final MemorySegment ISNUMBER = Native.lua("lua_isnumber");
    static final MemorySegment ISREADONLYTABLE = Native.lua("lua_isreadonlytable");
    static final MemorySegment L_LOADBUFFER = Native.lua("luaL_loadbuffer");
    static final MemorySegment L_NEWSTATE = Native.lua("luaL_newstate");
    static final MemorySegment L_REF = Native.lua("luaL_ref");
    static final MemorySegment L_UNREF = Native.lua("luaL_unref");
    static final MemorySegment L_WHERE = Native.lua("luaL_where");
    static final MemorySegment NEWTHREAD = Native.lua("lua_newthread");
    static final MemorySegment NEWUSERDATA = Native.lua("lua_newuserdata");
    static final MemorySegment NEXT = Native.lua("lua_next");
    static final MemorySegment OBJLEN = Native.lua("lua_objlen");
    static final MemorySegment PCALL = Native.lua("lua_pcall");
    static final MemorySegment PUSHBOOLEAN = Native.lua("lua_pushboolean");
    static final MemorySegment PUSHCCLOSURE = Native.lua("lua_pushcclosure");
    static final MemorySegment PUSHLIGHTUSERDATA = Native.lua("lua_pushlightuserdata");
    static final MemorySegment PUSHLSTRING = Native.lua("lua_pushlstring");
    static final MemorySegment PUSHNIL = Native.lua("lua_pushnil");
    static final MemorySegment PUSHNUMBER = Native.lua("lua_pushnumber");
    static final MemorySegment PUSHVALUE = Native.lua("lua_pushvalue");
    static final MemorySegment RAWGET = Native.lua("lua_rawget");
    static final MemorySegment RAWGETI = Native.lua("lua_rawgeti");
    static final MemorySegment RAWSET = Native.lua("lua_rawset");
    static final MemorySegment RAWSETI = Native.lua("lua_rawseti");
    static final MemorySegment REMOVE = Native.lua("lua_remove");
    static final MemorySegment RESUME = Native.lua("lua_resume");
    static final MemorySegment SETALLOCF = Native.lua("lua_setallocf");
    static final MemorySegment SETFENV = Native.lua("lua_setfenv");
    static final MemorySegment SETFIELD = Native.lua("lua_setfield");
    static final MemorySegment SETHOOK = Native.lua("lua_sethook");
    static final MemorySegment SETLEVEL = Native.lua("lua_setlevel");
    static final MemorySegment SETMETATABLE = Native.lua("lua_setmetatable");
    static final MemorySegment SETTOP = Native.lua("lua_settop");
    static final MemorySegment STATUS = Native.lua("lua_status");
    static final MemorySegment TOBOOLEAN = Native.lua("lua_toboolean");
    static final MemorySegment TOLSTRING = Native.lua("lua_tolstring");
    static final MemorySegment TONUMBER = Native.lua("lua_tonumber");
    static final MemorySegment TOPOINTER = Native.lua("lua_topointer");
    static final MemorySegment TYPE = Native.lua("lua_type");
    static final MemorySegment XMOVE = Native.lua("lua_xmove");

    private Api() {}
}
