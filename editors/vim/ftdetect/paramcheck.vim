" Detects paramcheck models. A .rs file is a model if its first line contains: // paramcheck model
autocmd BufRead,BufNewFile *.rws setfiletype rws
autocmd BufRead,BufNewFile *.ccs,*.cwb setfiletype ccs
autocmd BufRead,BufNewFile *.chor setfiletype chor
autocmd BufRead,BufNewFile *.labs setfiletype labs
autocmd BufRead,BufNewFile *.cub setfiletype cubicle
" By default, Vim treats this extension as PilRC.
autocmd BufRead,BufNewFile *.rcp setlocal filetype=rcheck
autocmd BufRead *.rs if getline(1) =~# '^//.*\<paramcheck model\>' | set filetype=rws | endif
