@echo off
setlocal
set "murmur_lib=%~dp0lib"
if not exist "%murmur_lib%\node.exe" goto incomplete
rem A browser that starts in this folder would keep an update from deleting it.
cd /d "%USERPROFILE%"
echo Opening Murmuration in your browser...
"%murmur_lib%\node.exe" "%murmur_lib%\node_modules\murmuration-peer\dist\murmur.js" page --home --detach
if %errorlevel% equ 0 exit /b 0
goto failed

:incomplete
echo Cannot find the rest of Murmuration. Right-click the zip file, choose Extract All, and keep this launcher in its folder. 1>&2
:failed
pause
exit /b 1
