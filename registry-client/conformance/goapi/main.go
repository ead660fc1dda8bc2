// Prints the exported names of the Go package in a directory, with their types. Parameter names are not part of the API.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	paths, err := filepath.Glob(filepath.Join(os.Args[1], "*.go"))
	if err != nil {
		log.Fatal(err)
	}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			log.Fatal(err)
		}
		ast.FileExports(file)
		ast.Inspect(file, removeParameterNames)
		ast.Inspect(file, printNames)
	}
}

func removeParameterNames(node ast.Node) bool {
	if function, ok := node.(*ast.FuncType); ok {
		function.Params, function.Results = unnamed(function.Params), unnamed(function.Results)
	}
	return true
}

func unnamed(fields *ast.FieldList) *ast.FieldList {
	result := &ast.FieldList{}
	if fields == nil {
		return result
	}
	for _, field := range fields.List {
		for i := 0; i == 0 || i < len(field.Names); i++ {
			result.List = append(result.List, &ast.Field{Type: field.Type})
		}
	}
	return result
}

func printNames(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.FuncDecl:
		if node.Recv == nil {
			fmt.Println(node.Name, types.ExprString(node.Type))
		} else if owner := strings.TrimPrefix(types.ExprString(node.Recv.List[0].Type), "*"); ast.IsExported(owner) {
			fmt.Println(owner+"."+node.Name.Name, types.ExprString(node.Type))
		}
	case *ast.ValueSpec:
		for _, name := range node.Names {
			fmt.Println(name)
		}
	case *ast.TypeSpec:
		printType(node)
	default:
		return true
	}
	return false
}

func printType(spec *ast.TypeSpec) {
	structure, ok := spec.Type.(*ast.StructType)
	if !ok {
		fmt.Println(spec.Name, types.ExprString(spec.Type))
		return
	}
	fmt.Println(spec.Name, "struct")
	for _, field := range structure.Fields.List {
		if field.Names == nil {
			fmt.Println(spec.Name, "embeds", types.ExprString(field.Type))
		}
		for _, name := range field.Names {
			fmt.Println(spec.Name.Name+"."+name.Name, types.ExprString(field.Type))
		}
	}
}
