@echo off
rem Runs the LogKV command line on Windows, with Java 25 or newer. In a checkout, it builds on first use
rem and after Git sees a change. The portable archive ships the same script in bin.
setlocal EnableExtensions DisableDelayedExpansion
set "here=%~dp0"

set "java=%JAVA_HOME%\bin\java.exe"
if defined JAVA_HOME call :check_java
if defined JAVA_HOME if not errorlevel 1 goto found
rem Maven, too, then uses the PATH.
set "JAVA_HOME="
set "java=java"
call :check_java
if not errorlevel 1 goto found
echo LogKV needs Java 25 or newer, and found none in JAVA_HOME or on the PATH. Install a JDK, for example with >&2
echo "winget install EclipseAdoptium.Temurin.25.JDK", or set JAVA_HOME to its directory, without quotes. >&2
exit /b 1

:found
set "jars=%here%..\lib"
set "parts=%here%..\launcher"
set "lists=%parts%\jars.list"
if not exist "%here%mvnw.cmd" goto run
set "jars=%here%cli\target\cmd\lib"
set "lists=%here%cli\target\cmd\jars.list"
set "parts=%here%packaging\launcher"
pushd "%here%"
call :build
set "status=%errorlevel%"
popd
if not "%status%"=="0" exit /b 1

:run
rem The arguments go to the class WindowsArguments in variables, because java.exe would change some of them.
rem The value "cut" remains if an operator among the arguments prevents the next assignment.
setlocal EnableDelayedExpansion
set "_LOGKV_CMD_LINE=!CMDCMDLINE!"
setlocal DisableDelayedExpansion
set "_LOGKV_ARGUMENTS=cut"
set _LOGKV_ARGUMENTS=%* #end

rem A command that may need the cluster or S3 gets the whole directory, because cmd.exe limits a line to 8191
rem characters. The others get their lists of jars as modules: on the class path, the command line's
rem manifest would add all the other jars.
setlocal EnableDelayedExpansion
for /f "usebackq eol=# tokens=1,2 delims='=" %%a in ("!lists!") do set "%%a=%%b"
set "command="
for /f %%c in ("!_LOGKV_ARGUMENTS!") do set "command=%%~c"
set "needed=!jars_core!"
set "options=--enable-native-access=dev.logkv.cli,org.jline.terminal.ffm,com.github.luben.zstd_jni -m dev.logkv.cli/dev.logkv.cli.Main"
for %%c in (cluster migrate repair) do if "!command!"=="%%c" (
    set "needed=!jars_core!,!jars_server!"
    set "options=--add-modules=dev.logkv.server,java.logging,jdk.management !options!"
)
set "kind=-p"
set "jar_path="
for %%j in (%needed%) do set "jar_path=!jar_path!;!jars!\%%~nxj"
for %%c in (--debug serve compact demo backup backups restore) do if "!command!"=="%%c" (
    set "kind=-cp"
    set "jar_path=;!jars!\*"
    set "options=--enable-native-access=ALL-UNNAMED dev.logkv.cli.Main"
)
setlocal DisableDelayedExpansion

"%java%" -Xlog:disable ^
 "@%parts%\common.args" "@%parts%\server.args" "@%parts%\node.args" "@%parts%\storage.args" ^
 %LOGKV_JAVA_OPTIONS% %kind% "%jar_path:~1%" %options%
exit /b %errorlevel%

rem The option prints a line such as "openjdk 25.0.1+8", and starts no JVM.
:check_java
set "major=0"
for /f "tokens=2 delims=.+- " %%v in ('call "%java%" --full-version 2^>nul') do set "major=%%v"
if %major% geq 25 exit /b 0
exit /b 1

rem The stamp is named after the commit and the changes to it. Without Git, its name is constant.
:build
set "stamp=%jars%\built"
for /f %%h in ('git rev-parse --short HEAD 2^>nul') do set "stamp=%stamp%-%%h"
for /f %%h in ('git diff HEAD -- *pom.xml */src/main/* 2^>nul ^| git hash-object --stdin 2^>nul') do set "stamp=%stamp%-%%h"
if exist "%stamp%" exit /b 0
echo logkv: building; Maven and missing libraries are downloaded >&2
set "modules=engine plugins\zstd plugins\s3 plugins\encryption plugins\micrometer server cluster plugins\lua cli"
for %%m in (%modules%) do if exist "%%m\target\cmd" rmdir /s /q "%%m\target\cmd"
call "%here%mvnw.cmd" -B -q -Dlogkv.output=target/cmd -Dmaven.test.skip=true -Dtestkit.skip=true -pl cli -am package <nul >&2
if errorlevel 1 goto failed
type nul >"%stamp%"
exit /b 0

:failed
echo logkv: the build failed, see above >&2
exit /b 1
